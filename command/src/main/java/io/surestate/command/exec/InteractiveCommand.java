package io.surestate.command.exec;

import io.surestate.api.StepProtocol;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.Job;
import io.surestate.client.ExecCall;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import java.util.ArrayList;
import java.util.List;

/** Runs the one command of a job whose own program only holds the allocation, and gives the job that command's result. */
public record InteractiveCommand(CliContext context, Session session, Job job) {
    /** An image need not have Perl. */
    public static final List<String> CONTAINER_HOLDER =
            List.of("sh", "-c", "trap 'exit 0' USR1; trap 'exit 1' USR2; trap 'exit 143' TERM; sleep infinity & wait");

    /**
     * Returns the command's exit code.
     *
     * @param cancel is called if the job cannot be notified of that
     */
    public int run(List<String> command, boolean input, boolean terminal, Runnable cancel) {
        boolean container = !job.getSpec().getGroups(0).getImage().isEmpty();
        ExecStart task = RemoteCommand.task(job.getTenant(), job.getUid() + "/main/0", "");
        List<String> words =
                new ArrayList<>(container ? List.of() : List.of(StepProtocol.INTERACTIVE_PROGRAM, "enter"));
        words.addAll(command);
        int code = new RemoteCommand(context, session).run(task, words, input, terminal);
        List<String> end = container
                ? List.of("sh", "-c", code == 0 ? "kill -USR1 1" : "kill -USR2 1")
                : List.of(StepProtocol.INTERACTIVE_PROGRAM, "end", Integer.toString(code));
        try (ExecCall call = session.exec(task.toBuilder().addAllCommand(end).build())) {
            int endCode = ExecResult.await(call).exitCode();
            // The end of the job may kill this command too.
            if (endCode != 0 && endCode <= StepProtocol.SIGNAL_BASE) {
                cancel.run();
            }
        } catch (SurestateException ended) {
            cancel.run();
        }
        return code;
    }
}
