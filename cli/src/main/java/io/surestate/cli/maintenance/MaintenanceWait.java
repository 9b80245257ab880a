package io.surestate.cli.maintenance;

import io.surestate.api.Words;
import io.surestate.api.maintenance.Maintenances;
import io.surestate.api.v1.BatchPhase;
import io.surestate.api.v1.Maintenance;
import io.surestate.api.v1.MaintenanceBatch;
import io.surestate.api.v1.MaintenancePhase;
import io.surestate.api.v1.MaintenanceStatus;
import io.surestate.cli.resource.MaintenanceTable;
import io.surestate.cli.watch.WatchLoop;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.output.Ages;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Prints each change of a maintenance's batches until it has finished or failed. It is used once. */
final class MaintenanceWait {
    static final String OPTION = "Print the progress until it has completed; exit 1 if it fails or is cancelled.";

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final CliContext context;
    private final MaintenanceCalls calls;
    private final Map<Integer, String> shown = new HashMap<>();

    MaintenanceWait(CliContext context, MaintenanceCalls calls) {
        this.context = context;
        this.calls = calls;
    }

    void run() {
        WatchLoop outages = new WatchLoop(context, calls.session());
        Maintenance present = calls.get();
        for (print(present); !Maintenances.isFinished(present) && !hasFailed(present); print(present)) {
            context.pause().sleep(POLL_INTERVAL);
            present = outages.retry(calls::get);
        }
        conclude(present);
    }

    /** A failure does not count while the leader has yet to act on a retry or a cancellation. */
    private static boolean hasFailed(Maintenance maintenance) {
        return maintenance.getStatus().getPhase() == MaintenancePhase.MAINTENANCE_PHASE_FAILED
                && maintenance.getStatus().getRetries() == maintenance.getRetries()
                && !maintenance.getCancelled();
    }

    private void print(Maintenance maintenance) {
        List<MaintenanceBatch> batches = maintenance.getStatus().getBatchesList();
        List<Integer> doneFirst = IntStream.range(0, batches.size())
                .boxed()
                .sorted(Comparator.comparing(index -> batches.get(index).getPhase() != BatchPhase.BATCH_PHASE_DONE))
                .toList();
        for (int index : doneFirst) {
            MaintenanceBatch batch = batches.get(index);
            String line = line(batch);
            String before = shown.put(index, line);
            boolean isNews = before == null
                    ? batch.getPhase() != BatchPhase.BATCH_PHASE_PENDING
                            || !batch.getMessage().isEmpty()
                    : !before.equals(line);
            if (isNews) {
                context.out().println(line);
            }
        }
        context.out().flush();
    }

    private static String line(MaintenanceBatch batch) {
        boolean plain = batch.getMessage().isEmpty() || batch.getPhase() == BatchPhase.BATCH_PHASE_REPAIRING;
        return batch.getName() + " " + Maintenances.word(batch.getPhase()) + (plain ? "" : ": " + batch.getMessage());
    }

    private void conclude(Maintenance maintenance) {
        MaintenanceStatus status = maintenance.getStatus();
        String name = maintenance.getName();
        String progress = MaintenanceTable.updated(maintenance) + " of "
                + Words.counted(Maintenances.nodes(maintenance).count(), "node") + " updated";
        if (status.getPhase() == MaintenancePhase.MAINTENANCE_PHASE_FAILED) {
            throw CliException.refused("FAILED: " + status.getMessage() + "\n" + progress
                    + ". ssctl maintenance resume " + name + " tries again, and its --skip leaves nodes out.");
        }
        if (status.getPhase() == MaintenancePhase.MAINTENANCE_PHASE_CANCELLED) {
            throw CliException.refused("CANCELLED: maintenance " + name + " has ended with " + progress);
        }
        context.out()
                .println("maintenance " + name + " completed: " + progress + " in "
                        + Ages.length(status.getFinishedMillis() - status.getStartedMillis()));
        MaintenanceTable.missed(maintenance).ifPresent(context.out()::println);
    }
}
