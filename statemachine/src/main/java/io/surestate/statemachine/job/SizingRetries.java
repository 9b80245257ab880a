package io.surestate.statemachine.job;

import io.surestate.api.TaskSizes;
import io.surestate.api.v1.GroupSizing;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskSize;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.job.failure.FailureClass;
import java.util.List;
import java.util.Optional;

/** Gives a job that failed with a learned size a larger one, so that a wrong prediction uses up none of its attempts. */
public final class SizingRetries {
    private static final int SIGKILL = 9;

    private SizingRetries() {}

    /** Enlarges the job after a failure and says how; empty if its size is not to blame. */
    static Optional<String> afterFailure(StateTransaction txn, JobEdit edit, Task failed, FailureClass failure) {
        if (!txn.hasLevel(FeatureLevels.AUTO_SIZE)
                || failure == FailureClass.DENIED
                || !hasRun(failed)
                || JobArrays.isSuperfluous(txn, edit.job().build())) {
            return Optional.empty();
        }
        if (failed.getSignal() == SIGKILL) {
            return moreMemory(edit, failed.getGroup()).or(() -> restore(txn, edit));
        }
        return failure == FailureClass.FAILS_JOB ? Optional.empty() : restore(txn, edit);
    }

    private static boolean hasRun(Task failed) {
        return failed.getSignal() != 0 || (failed.getExitCode() != 0 && failed.getStartedMillis() != 0);
    }

    private static Optional<String> moreMemory(JobEdit edit, String name) {
        List<TaskGroup> groups = edit.job().getSpec().getGroupsList();
        for (int i = 0; i < groups.size(); i++) {
            GroupSizing sizing = groups.get(i).getSizing();
            List<Long> steps = sizing.getRetryMemoryBytesList();
            if (groups.get(i).getName().equals(name) && !steps.isEmpty()) {
                grant(
                        edit,
                        i,
                        sizing.toBuilder()
                                .setOutgrownMemoryBytes(sizing.getGranted().getMemoryBytes())
                                .setGranted(sizing.getGranted().toBuilder().setMemoryBytes(steps.get(0)))
                                .clearRetryMemoryBytes()
                                .addAllRetryMemoryBytes(steps.subList(1, steps.size())));
                return retry(edit, "retried with " + (steps.get(0) >> 20) + "Mi of memory");
            }
        }
        return Optional.empty();
    }

    /** Gives every group what it requested and says so; empty if each has that already. */
    public static Optional<String> restore(StateTransaction txn, JobEdit edit) {
        if (!txn.hasLevel(FeatureLevels.AUTO_SIZE)) {
            return Optional.empty();
        }
        boolean changed = false;
        List<TaskGroup> groups = edit.job().getSpec().getGroupsList();
        for (int i = 0; i < groups.size(); i++) {
            GroupSizing.Builder sizing = groups.get(i).getSizing().toBuilder();
            TaskSize.Builder size = sizing.getRequested().toBuilder();
            if (size.getMemoryBytes() == 0) {
                // There is no request to return to.
                size.setMemoryBytes(sizing.getGranted().getMemoryBytes());
            } else {
                sizing.clearRetryMemoryBytes();
            }
            if (size.getCpuMillicores() == 0 && txn.hasLevel(FeatureLevels.KEPT_CORES)) {
                size.setCpuMillicores(sizing.getGranted().getCpuMillicores());
            }
            if (!size.build().equals(sizing.getGranted())) {
                grant(edit, i, sizing.setGranted(size).setRestored(true));
                changed = true;
            }
        }
        return changed ? retry(edit, "retried with the requested size") : Optional.empty();
    }

    private static void grant(JobEdit edit, int index, GroupSizing.Builder sizing) {
        TaskGroup.Builder group = edit.job().getSpecBuilder().getGroupsBuilder(index);
        group.setResources(TaskSizes.with(group.getResources(), sizing.getGranted()))
                .setSizing(sizing);
    }

    private static Optional<String> retry(JobEdit edit, String how) {
        edit.job().setGeneration(edit.job().getGeneration() + 1);
        edit.status().setSizingRetries(edit.status().getSizingRetries() + 1);
        return Optional.of(how);
    }
}
