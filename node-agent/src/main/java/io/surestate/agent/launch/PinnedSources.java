package io.surestate.agent.launch;

import io.surestate.agent.files.FileAccess;
import io.surestate.agent.files.FileHelpers;
import io.surestate.agent.host.Account;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.host.TaskDeniedException;
import io.surestate.api.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The host paths that a container mounts. The runtime is root, so for an authenticated job the launcher first opens each as the job's
 * account, and binds it where the job cannot replace it. For an anonymous job it does so only where a file server denies the path to
 * root. Not thread-safe.
 */
final class PinnedSources {
    private final Path directory;
    private final Optional<Account> account;
    private final FileHelpers helpers;
    private final boolean confined;
    private final List<Path> hidden;
    private final Map<Path, Path> trusted;
    private final List<LaunchPlan.Field> pins = new ArrayList<>();

    private PinnedSources(
            TaskDirectory task,
            Optional<Account> account,
            FileHelpers helpers,
            boolean confined,
            List<Path> hidden,
            Map<Path, Path> trusted) {
        this.directory = task.bundle().resolve("pinned");
        this.account = account;
        this.helpers = helpers;
        this.confined = confined;
        this.hidden = hidden;
        this.trusted = trusted;
    }

    /** @param trusted the directories that the agent chose, each with its real path */
    static PinnedSources confined(
            TaskDirectory task, Account account, FileHelpers helpers, List<Path> hidden, Map<Path, Path> trusted) {
        return new PinnedSources(task, Optional.of(account), helpers, true, hidden, trusted);
    }

    static PinnedSources anonymous(TaskDirectory task, Optional<Account> account, FileHelpers helpers) {
        return new PinnedSources(task, account, helpers, false, List.of(), Map.of());
    }

    /** Returns the view in which the sources are looked up. */
    FileAccess files() {
        return helpers.forTask(account);
    }

    /** Returns a view with no more than the account's rights. */
    FileAccess accountFiles() {
        return account.map(Account::ids).map(helpers::asAccount).orElseGet(helpers::asAgent);
    }

    /** Returns whether the account sees a path that the runtime does not. */
    boolean isClosedToRoot(Path path) throws IOException {
        return account.isPresent() && !helpers.asAgent().isVisible(path) && files().isVisible(path);
    }

    /** As {@link #pin}, for the task's working, checkpoint and MPS directories. */
    Path pinTaskDirectory(Path path) throws IOException {
        Path real = trusted.get(path);
        return real == null ? pin("directory", files().realPath(path)) : add("agent", real);
    }

    /** Returns what the runtime must mount instead of this real path. */
    Path pin(String field, Path real) throws IOException {
        requireVisible(field, real);
        return confined || isClosedToRoot(real) ? add("account", real) : real;
    }

    /** The agent unpacks a layout as root, or has it cached from another job. */
    void checkLayout(Path real) throws IOException {
        requireVisible("image", real);
        if (confined && !account.orElseThrow().canReadTree(real)) {
            throw new TaskDeniedException(Names.message(
                    "image",
                    real.toString(),
                    "readable by account " + account.get().name()));
        }
    }

    private void requireVisible(String field, Path real) throws TaskDeniedException {
        if (hidden.stream().anyMatch(path -> path.startsWith(real) || real.startsWith(path))) {
            throw new TaskDeniedException(Names.message(
                    field, real.toString(), "neither above nor below the agent's data, key and checkpoints"));
        }
    }

    private Path add(String opener, Path real) throws IOException {
        if (pins.isEmpty()) {
            DurableFiles.removeTree(directory);
            Files.createDirectories(directory);
        }
        // The agent looks for the task's program through this link; the launcher covers it with the mount.
        Path link = Files.createSymbolicLink(directory.resolve(Integer.toString(pins.size())), real);
        pins.add(new LaunchPlan.Field("pin", opener + " " + real));
        return link;
    }

    List<LaunchPlan.Field> fields() {
        return pins.isEmpty()
                ? List.of()
                : Stream.concat(
                                Stream.of(new LaunchPlan.Field(
                                        "ids", account.orElseThrow().ids())),
                                pins.stream())
                        .toList();
    }
}
