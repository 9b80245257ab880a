package io.surestate.agent.launch;

import io.surestate.agent.checkpoint.CheckpointDirectory;
import io.surestate.agent.checkpoint.CheckpointPreflight;
import io.surestate.agent.checkpoint.LocalFileSystems;
import io.surestate.agent.files.FileAccess;
import io.surestate.agent.files.MountTable;
import io.surestate.agent.host.Account;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.TaskGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Checks and prepares the checkpoint directory of a task, with the rights of its account. It may hang with that directory.
 *
 * @param account is empty for a task that runs as the agent does
 */
record CheckpointSetup(DriverSettings settings, DesiredTask task, Optional<Account> account) {
    /** Refuses a task whose checkpoints this node does not see, before anything is created among them. */
    void check(CheckpointDirectory checkpoints) throws IOException {
        CheckpointPreflight.check(
                task,
                checkpoints,
                settings.checkpointRoot(task),
                settings.dataDir(),
                settings.shares().helpers().forTask(account));
    }

    /** Creates the directory, and sets the steps after the committed one aside, unless the start is given up first. */
    void prepare(TaskDirectory directory, CompletableFuture<Void> givenUp) throws IOException {
        prepare(DriverSettings.checkpointMember(task), task.getResumeStep(), directory, givenUp);
    }

    /** Creates the directory of another task of the group, and leaves its steps as they are. */
    void createFor(int index, TaskDirectory directory, CompletableFuture<Void> givenUp) throws IOException {
        Path member = DriverSettings.checkpointMember(task).resolveSibling(Integer.toString(index));
        prepare(member, Long.MAX_VALUE, directory, givenUp);
    }

    private void prepare(Path member, long lastStep, TaskDirectory directory, CompletableFuture<Void> givenUp)
            throws IOException {
        String creator = task.getPrincipal().isEmpty()
                ? "anonymous"
                : settings.usesDefaultCheckpoints(task) ? "agent" : "account";
        if (creator.equals("agent")) {
            createTenantDirectory(settings, task);
        }
        try {
            settings.shares()
                    .helpers()
                    .changeForTask(
                            settings.token(task),
                            givenUp,
                            "checkpoints",
                            settings.checkpointBase(task),
                            List.of(
                                    member.toString(),
                                    creator,
                                    account.map(Account::ids).orElse(""),
                                    Long.toString(lastStep),
                                    Integer.toString(
                                            task.getAllocation().getTask().getAttempt()),
                                    directory.path().toAbsolutePath().toString()));
        } catch (IOException e) {
            throw refusal(
                    e,
                    "writable by "
                            + account.map(own -> "account " + own.name())
                                    .orElse("the agent, also if the file server squashes root"));
        }
    }

    /** Notes it if the task saves its work on the node's own disk: in its checkpoints, or with {@code savesState} where it runs. */
    void recordFileSystem(Optional<CheckpointDirectory> checkpoints, TaskDirectory directory) throws IOException {
        TaskGroup group = task.getGroup();
        FileAccess files = settings.shares().helpers().forTask(account);
        Optional<Path> saved = checkpoints
                .map(CheckpointDirectory::path)
                .or(() -> MountTable.parse(
                                group.getWorkingDir().isEmpty() ? group.getSubmitDir() : group.getWorkingDir())
                        .filter(any -> task.getSavesState() && group.getImage().isEmpty()));
        if (saved.isPresent() && MountTable.read().shareOf(saved.get()).isEmpty() && files.isVisible(saved.get())) {
            long id = LocalFileSystems.read().containing(files.realPath(saved.get()));
            Files.writeString(directory.localFileSystemFile(), Long.toString(id));
        }
    }

    /** Creates the directory that the task's tenant has in {@code checkpointDir}, and returns it. */
    static Path createTenantDirectory(DriverSettings settings, DesiredTask task) throws IOException {
        Path own = settings.tenantCheckpoints().resolve(task.getTenant());
        try {
            // A squashed root cannot give directories away, so accounts then create their own in it.
            settings.shares().helpers().own().create(own, "1733");
        } catch (IOException e) {
            throw refusal(e, "a checkpointDir that the agent can write, which with root_squash takes mode 1777");
        }
        return own;
    }

    private static IOException refusal(IOException cause, String expected) {
        return new IOException("checkpoint directory: " + cause.getMessage() + " (expected: " + expected + ")", cause);
    }
}
