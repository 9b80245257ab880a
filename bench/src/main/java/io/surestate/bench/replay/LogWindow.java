package io.surestate.bench.replay;

import io.surestate.api.Names;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodeSpec;
import io.surestate.sim.batch.JobLog;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Turns some days from the middle of a job log into jobs for one large node. */
final class LogWindow {
    private static final long DAY_SECONDS = 86_400;

    /** @param origin the number of its log */
    record Arrival(long millis, int origin, Job job, long runMillis) {}

    private LogWindow() {}

    static NodeSpec machine(int processors) {
        NodeSpec.Builder node = NodeSpec.newBuilder().setMemoryBytes(1L << 40);
        node.addNumaBuilder()
                .addAllCoreIds(IntStream.range(0, processors).boxed().toList());
        return node.build();
    }

    static List<Arrival> arrivals(JobLog log, int origin, int days) {
        List<Arrival> arrivals = new ArrayList<>();
        long from = Math.max(log.submit(0), (log.submit(0) + log.submit(log.size() - 1) - days * DAY_SECONDS) / 2);
        for (int number = 0; number < log.size() && log.submit(number) < from + days * DAY_SECONDS; number++) {
            if (log.submit(number) >= from) {
                Job.Builder job = Job.newBuilder()
                        .setName("j" + origin + "-" + number)
                        .setTenant("default")
                        .setPrincipal("u" + origin + "-" + log.user(number));
                job.getSpecBuilder()
                        .setScheduler(Names.SCHEDULER_DEFAULT)
                        .setTimeLimitMillis(1_000 * Math.max(1, log.requested(number)))
                        .addGroupsBuilder()
                        .setName("main")
                        .setCount(1)
                        .getResourcesBuilder()
                        .setCpuMillicores(1_000L * log.processors(number));
                arrivals.add(new Arrival(
                        1_000 * (1 + log.submit(number) - from), origin, job.build(), 1_000 * log.run(number)));
            }
        }
        return arrivals;
    }
}
