package io.surestate.agent.batch;

import io.surestate.api.BatchSupervisor;
import io.surestate.api.StepProtocol;
import io.surestate.api.slurm.ContainerScript;
import io.surestate.api.v1.DesiredTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Moves a batch script from the job's command, which every account could read with ps, into its task's private directory. Stateless. */
public final class BatchFiles {
    private BatchFiles() {}

    /** Writes the plans of a batch task, and returns the command to run. Any other task keeps its own. */
    public static List<String> prepare(DesiredTask task, Map<String, String> environment, Path work)
            throws IOException {
        if (!BatchSupervisor.runs(task.getGroup())) {
            return task.getGroup().getCommandList();
        }
        BatchPlan plan = new BatchPlan(task, environment);
        write(work, StepProtocol.STEP_FIELDS_FILE, String.join("\0", plan.forSteps()) + "\0");
        write(work, StepProtocol.BATCH_PLAN_FILE, String.join("\0", plan.forMainProcess(work)) + "\0");
        return List.of(BatchSupervisor.PROGRAM);
    }

    /** Writes the script of {@code sbatch --container-image}, and returns the task with a command that only runs it. */
    public static DesiredTask withoutContainerScript(DesiredTask task, Path work) throws IOException {
        int at = task.getGroup().getCommandList().indexOf(ContainerScript.STORE_AND_RUN);
        if (at < 0 || at + 1 == task.getGroup().getCommandCount()) {
            return task;
        }
        write(work, ContainerScript.FILE, task.getGroup().getCommand(at + 1));
        DesiredTask.Builder changed = task.toBuilder();
        changed.getGroupBuilder().setCommand(at, ContainerScript.RUN).setCommand(at + 1, "sh");
        return changed.build();
    }

    /** The directory belongs to the job's account already, so the file is made beside it, where nobody can list names. */
    private static void write(Path work, String name, String text) throws IOException {
        Path fresh =
                Files.writeString(Files.createTempFile(Objects.requireNonNull(work.getParent()), "batch-", ""), text);
        Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("rw-r--r--"));
        Files.move(fresh, work.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
