package io.surestate.agent.probe;

import io.surestate.api.v1.ProbeResult;
import io.surestate.api.v1.TaskProbe;
import java.util.Optional;

/** The readiness and load of one task. Agent thread only. */
final class ProbedTask {
    private final String allocationId;
    private final PeriodicRequest<Void> check = new PeriodicRequest<>();
    private final PeriodicRequest<Double> scrape = new PeriodicRequest<>();
    private TaskProbe probe = TaskProbe.getDefaultInstance();
    /** Empty until a probe has passed or enough have failed, so that a restarted agent takes no replica out of service. */
    private Optional<Boolean> ready = Optional.empty();

    private boolean wasReady;
    private int failures;
    private String checkError = "";
    private PeriodicRequest.Result<Double> load = new PeriodicRequest.Result<>(Optional.empty(), "");

    ProbedTask(String allocationId) {
        this.allocationId = allocationId;
    }

    void follow(TaskProbe newest) {
        if (!newest.equals(probe)) {
            probe = newest;
            scrape.cancel();
            load = new PeriodicRequest.Result<>(Optional.empty(), "");
        }
    }

    void poll(Prober prober, long nowMillis) {
        check.poll(probe.getReadiness(), nowMillis, () -> prober.check(probe)).ifPresent(result -> {
            checkError = result.error();
            failures = checkError.isEmpty() ? 0 : failures + 1;
            if (failures == 0 || failures >= probe.getReadiness().getFailureThreshold()) {
                ready = Optional.of(failures == 0);
            }
        });
        wasReady |= ready.orElse(false);
        if (probe.getMetricsPort() != 0 && wasReady) {
            // A replica that is too busy to answer at all keeps its last reading.
            scrape.poll(probe.getReadiness(), nowMillis, () -> prober.scrape(probe))
                    .filter(result -> result.error().isEmpty() || failures == 0)
                    .ifPresent(result -> load = result);
        } else {
            scrape.cancel();
            load = new PeriodicRequest.Result<>(Optional.empty(), "");
        }
    }

    Optional<ProbeResult> result() {
        return ready.map(passes -> {
            ProbeResult.Builder result = ProbeResult.newBuilder()
                    .setAllocationId(allocationId)
                    .setReady(passes)
                    .setMessage(passes ? load.error() : checkError);
            load.value().ifPresent(result::setLoad);
            return result.build();
        });
    }

    void close() {
        check.cancel();
        scrape.cancel();
    }
}
