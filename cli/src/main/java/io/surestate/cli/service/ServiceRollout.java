package io.surestate.cli.service;

import io.surestate.api.Services;
import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.RolloutState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.ServiceVersion;
import io.surestate.cli.resource.ServiceTable;
import io.surestate.cli.watch.WatchLoop;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Durations;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Follows, undoes or starts a rollout ({@code ssctl service rollout}). */
@Command(
        description =
                "Show the rollout of a service and wait until all desired replicas of its version have stayed ready; exit 1 if it fails.",
        footer = {
            "",
            "Examples:",
            "  ssctl service rollout chat",
            "  ssctl service rollout chat --undo",
            "  ssctl service rollout chat --restart --no-wait"
        })
public final class ServiceRollout extends ClusterCommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    @Parameters(paramLabel = "NAME", description = ServiceCalls.NAME)
    private String name = "";

    @Option(names = "--undo", description = "First go back to the last other version whose rollout completed.")
    private boolean undo;

    @Option(
            names = "--restart",
            description = "First make a new version that differs only in an annotation, which replaces every replica.")
    private boolean restart;

    @Option(names = "--no-wait", description = "Show the present state and return.")
    private boolean noWait;

    @Option(names = "--at-most", paramLabel = "DURATION", description = "Maximum time to wait. Default: no limit.")
    private String atMost = "";

    public ServiceRollout(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (undo && restart) {
            throw CliException.usage("--undo: given beside --restart (expected: one of them)");
        }
        Optional<Duration> limit = Durations.limit("--at-most", atMost);
        ServiceCalls calls = new ServiceCalls(session, name);
        if (undo || restart) {
            calls.change(undo ? ServiceRollout::undone : this::restarted);
        }
        await(calls, limit);
        return ExitCode.DONE;
    }

    private void await(ServiceCalls calls, Optional<Duration> limit) {
        long begun = context.time().millis();
        WatchLoop outages = new WatchLoop(context, calls.session());
        String shown = "";
        for (ServiceStatus status = calls.get().getStatus();
                ;
                status = outages.retry(calls::get).getStatus()) {
            String line = line(status);
            if (!line.equals(shown)) {
                context.out().println(line);
                context.out().flush();
                shown = line;
            }
            if (status.getRollout() == RolloutState.ROLLOUT_STATE_FAILED) {
                throw CliException.refused("FAILED: " + status.getLastFailure() + "\nSee ssctl service logs " + name
                        + "; ssctl service rollout " + name + " --undo goes back.");
            }
            if (!status.hasStable() && status.getFailures() >= ServiceLimits.ROLLOUT_FAILURES_MAX) {
                throw CliException.refused("FAILED: " + status.getLastFailure()
                        + "\nNo version has worked yet, so the service keeps trying. See ssctl service logs " + name
                        + ".");
            }
            if (noWait
                    || (status.getRollout() == RolloutState.ROLLOUT_STATE_COMPLETE
                            && status.getReady() >= status.getDesired())) {
                return;
            }
            if (limit.isPresent()
                    && context.time().millis() - begun >= limit.get().toMillis()) {
                throw CliException.refused(
                        "DEADLINE_EXCEEDED: the rollout of " + name + " has not ended within " + atMost);
            }
            context.pause().sleep(POLL_INTERVAL);
        }
    }

    private static String line(ServiceStatus status) {
        long updated = status.getReplicasList().stream()
                .filter(replica -> replica.getVersion() == status.getVersion()
                        && replica.getState() == ReplicaState.REPLICA_STATE_READY)
                .count();
        long others = status.getReady() - updated;
        boolean isRetrying = status.getRollout() == RolloutState.ROLLOUT_STATE_PROGRESSING
                && !status.getLastFailure().isEmpty()
                && !status.getMessage().contains(status.getLastFailure());
        return "version " + status.getVersion() + " " + ServiceTable.rollout(status) + ": " + updated + " of "
                + status.getDesired() + " ready"
                + (others > 0 ? ", and " + others + " of other versions" : "")
                + (status.getMessage().isEmpty() ? "" : "; " + status.getMessage())
                + (isRetrying ? "; last failure: " + status.getLastFailure() : "");
    }

    private static Service undone(Service service) {
        ServiceVersion target = Services.undoTarget(service)
                .orElseThrow(
                        () -> CliException.refused(
                                "ILLEGAL_STATE: service " + service.getName()
                                        + " has no version to go back to (expected: an earlier one whose rollout completed with replicas)"));
        boolean undoesRestart = Services.restarted(service.getTemplate()).isPresent()
                && Services.restarted(target.getTemplate()).isEmpty()
                && Services.restarts(service, target);
        return service.toBuilder()
                .setTemplate(
                        undoesRestart ? annotated(target.getTemplate(), Services.NOT_RESTARTED) : target.getTemplate())
                .setPort(target.getPort())
                .setReadiness(target.getReadiness())
                .build();
    }

    private Service restarted(Service service) {
        String now = context.time().instant().truncatedTo(ChronoUnit.MILLIS).toString();
        return service.toBuilder()
                .setTemplate(annotated(service.getTemplate(), now))
                .build();
    }

    /** Keeps the annotations sorted, as they are in a file that is read. */
    private static JobSpec annotated(JobSpec given, String restarted) {
        SortedMap<String, String> annotations = new TreeMap<>();
        given.getAnnotationsList().forEach(note -> annotations.put(note.getKey(), note.getValue()));
        annotations.put(Services.RESTARTED, restarted);
        JobSpec.Builder template = given.toBuilder().clearAnnotations();
        annotations.forEach(
                (key, value) -> template.addAnnotationsBuilder().setKey(key).setValue(value));
        return template.build();
    }
}
