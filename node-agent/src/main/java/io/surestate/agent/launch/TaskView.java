package io.surestate.agent.launch;

import io.surestate.agent.host.Account;
import io.surestate.api.task.TaskPaths;
import io.surestate.api.v1.DesiredTask;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Says what the agent may read for a task, outside the task's sandbox. For a path, the longest directory above it decides.
 *
 * @param account is empty if the task runs as the agent does
 * @param hidden are real paths that the task cannot see, although its account might
 * @param shown are real paths below those that it can see
 */
public record TaskView(Optional<Account> account, List<Path> hidden, List<Path> shown) {
    /** These have no data, but what a process may see of others and of devices. */
    private static final List<Path> KERNEL =
            Stream.of("/proc", "/sys", "/dev").map(Path::of).toList();

    /** Takes a path without links. */
    public boolean hides(String real) {
        return longestAbove(real, allHidden()) > longestAbove(real, shown);
    }

    /** Returns the hidden paths together with those of the kernel. */
    public List<Path> allHidden() {
        return Stream.concat(KERNEL.stream(), hidden.stream()).toList();
    }

    private static int longestAbove(String path, List<Path> directories) {
        return directories.stream()
                .map(Path::toString)
                .filter(directory -> TaskPaths.isWithin(path, directory))
                .mapToInt(String::length)
                .max()
                .orElse(0);
    }

    /** Asks the name service and the file system of {@code checkpointDir}, which may block. */
    public static TaskView of(DriverSettings settings, DesiredTask task) throws IOException {
        Optional<Account> account = TaskAccount.lookUp(settings, task).account();
        TaskDirectory directory = new TaskDirectory(
                settings.tasksDir().resolve(task.getAllocation().getId()));
        TaskView view = task.getPrincipal().isEmpty()
                ? new TaskView(account, List.of(), List.of())
                : new Sandbox(settings, task, directory, account.orElseThrow()).view();
        return new TaskView(account.filter(any -> settings.tools().privileged()), view.hidden(), view.shown());
    }
}
