package io.surestate.agent.launch;

import io.surestate.agent.checkpoint.CheckpointMounts;
import io.surestate.agent.environment.HostFiles;
import io.surestate.agent.host.Account;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.host.TaskDeniedException;
import io.surestate.agent.imex.ImexDevices;
import io.surestate.agent.secret.SecretStore;
import io.surestate.api.Names;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares the account, directories and file system view of one authenticated task; {@code sandbox.pl} applies them. May block. */
final class Sandbox {
    private static final Logger LOG = LoggerFactory.getLogger(Sandbox.class);
    private static final List<Path> PRIVATE =
            Stream.of("/tmp", "/var/tmp", "/run/lock", "/dev/shm").map(Path::of).toList();
    /** An account's service manager would start processes outside the sandbox. */
    private static final Path LOGIN_SESSIONS = Path.of("/run/user");

    private static final Program.Bounds HELPER_BOUNDS = Program.Bounds.ofSystem(Duration.ofMinutes(1));

    private final DriverSettings settings;
    private final SandboxPolicy policy;
    private final DesiredTask task;
    private final TaskDirectory directory;
    private final Account account;

    /** @throws TaskDeniedException if this node cannot isolate the task */
    Sandbox(DriverSettings settings, DesiredTask task, TaskDirectory directory, Account account) throws IOException {
        this.settings = settings;
        this.policy = settings.sandbox();
        this.task = task;
        this.directory = directory;
        this.account = account;
        if (policy.isolate() && !settings.tools().privileged()) {
            throw new TaskDeniedException(
                    "drivers.isolateJobs: true (expected: false, as this node's agent is not root)");
        }
    }

    Account account() {
        return account;
    }

    /** Creates the task's directories, and hands them to the account only after the agent's last write. */
    void prepare(HostFiles hostFiles) throws IOException {
        // An abandoned start may have left it to the account already.
        DurableFiles.removeTree(directory.work());
        directory.make();
        if (policy.isolate() || hasImage()) {
            // The task reaches its working directory through a mount.
            Files.setPosixFilePermissions(directory.path(), PosixFilePermissions.fromString("rwx------"));
        }
        if (task.hasGang()) {
            hostFiles.write(task.getGang());
            if (policy.credentials().isPresent() && !hasImage()) {
                policy.credentials().get().write(task, hostFiles.directory(), account);
            }
        }
        if (task.hasCheckpoint()) {
            prepareCheckpoints();
        }
        if (settings.tools().privileged()) {
            account.own(directory.work());
        }
    }

    private boolean hasImage() {
        return !task.getGroup().getImage().isEmpty();
    }

    private void prepareCheckpoints() throws IOException {
        Path base = settings.checkpointBase(task);
        if (settings.usesDefaultCheckpoints(task)) {
            createTenantCheckpoints();
        } else if (isBelow(realPath(base), hidden()) || (policy.isolate() && !hasImage() && isPrivate(base))) {
            throw new TaskDeniedException(Names.message(
                    "checkpoint.where", base.toString(), "outside temporary directories and those of the agent"));
        }
        Program.Result result = new Program("perl", HELPER_BOUNDS)
                .run(List.of(
                        settings.scriptsDir().resolve(Spawner.LAUNCHER).toString(),
                        "checkpoints",
                        account.ids(),
                        settings.usesDefaultCheckpoints(task) ? "agent" : "account",
                        base.toString(),
                        DriverSettings.checkpointMember(task).toString(),
                        Long.toString(task.getResumeStep()),
                        Integer.toString(task.getAllocation().getTask().getAttempt())));
        if (!(result instanceof Program.Output)) {
            String printed = result instanceof Program.Failed failed
                    ? failed.printed().text().strip()
                    : "";
            throw new IOException("checkpoint directory: " + (printed.isEmpty() ? base : printed)
                    + " (expected: writable by account " + account.name() + ")");
        }
    }

    private boolean isPrivate(Path path) throws IOException {
        return (isBelow(path, PRIVATE) || isBelow(realPath(path), PRIVATE))
                && !isBelow(realPath(path), shared(List.of()));
    }

    private Path createTenantCheckpoints() throws IOException {
        Path own = settings.tenantCheckpoints().resolve(task.getTenant());
        for (Path level : List.of(settings.tenantCheckpoints(), own)) {
            if (!Files.exists(level, LinkOption.NOFOLLOW_LINKS)) {
                TaskDirectory.letPass(level);
            }
            if (Files.isSymbolicLink(level)
                    || Accounts.Numbers.of(level).uid()
                            != Accounts.Numbers.of(directory.path()).uid()) {
                throw new IOException(
                        "checkpoint directory: " + level + " (expected: a directory that the agent owns)");
            }
        }
        return own;
    }

    /** The launcher's instructions for a task without an image. */
    List<LaunchPlan.Field> hostFields(MpsLimits mps, List<Path> volumes) throws IOException {
        List<LaunchPlan.Field> fields = new ArrayList<>(List.of(new LaunchPlan.Field("ids", account.ids())));
        if (policy.isolate()) {
            add(
                    fields,
                    "sandbox",
                    List.of(settings.dataDir()
                            .resolve("sandboxes")
                            .resolve(task.getAllocation().getTask().getJobUid())));
            List<Path> own = PRIVATE.stream()
                    .filter(path -> !mps.mounts().contains(path))
                    .toList();
            add(fields, "private", own);
            add(fields, "share", shared(mps.mounts()));
            add(fields, "expose", exposed());
            add(fields, "expose", inDataDir(volumes));
            List<Path> hidden = hidden();
            // A private directory hides it already.
            SecretStore.base().filter(base -> isBelow(base, own)).ifPresent(hidden::remove);
            add(fields, "hide", hidden);
            ImexDevices imex = settings.isolation().imex();
            NodeSpec node = settings.isolation().node().get();
            add(fields, "hide", imex.hiddenFrom(task, node));
            add(fields, "expose", imex.shownTo(task, node));
        }
        return fields;
    }

    private List<Path> shared(List<Path> more) {
        return Stream.concat(policy.shared().stream(), more.stream())
                .filter(path -> isBelow(path, PRIVATE) && !PRIVATE.contains(path) && Files.isDirectory(path))
                .distinct()
                .toList();
    }

    private List<Path> exposed() {
        List<Path> paths = new ArrayList<>(List.of(settings.scriptsDir(), directory.work()));
        // Also without checkpoints of its own: only a directory that exists can be hidden.
        try {
            if (CheckpointMounts.of(settings.dataDir())
                    .problem(settings.checkpointDir())
                    .isEmpty()) {
                paths.add(createTenantCheckpoints());
            }
        } catch (IOException e) {
            LOG.warn(
                    "Checkpoints of tenant {} are unavailable to allocation {}: {}",
                    task.getTenant(),
                    directory.id(),
                    e.toString());
        }
        return paths;
    }

    /** An attach hook mounts a volume in the data directory so that only its task sees it. */
    private List<Path> inDataDir(List<Path> volumes) {
        return volumes.stream()
                .filter(volume -> volume.normalize().startsWith(settings.dataDir()) && Files.exists(volume))
                .toList();
    }

    private List<Path> hidden() throws IOException {
        List<Path> paths = new ArrayList<>(
                List.of(LOGIN_SESSIONS, realPath(settings.tenantCheckpoints()), realPath(settings.dataDir())));
        for (Path secret : policy.secrets()) {
            paths.add(realPath(secret));
        }
        SecretStore.base().ifPresent(paths::add);
        return paths;
    }

    /** The mount sources of a task with an image. */
    PinnedSources containerSources(List<Path> volumes) throws IOException {
        Map<Path, Path> trusted = new HashMap<>();
        if (task.hasCheckpoint() && settings.usesDefaultCheckpoints(task)) {
            Path base = settings.checkpointBase(task);
            Path member = DriverSettings.checkpointMember(task);
            // Links below the base are the job's, and must not be resolved.
            trusted.put(base.resolve(member), base.toRealPath().resolve(member));
        }
        trusted.put(directory.work(), directory.work().toRealPath());
        for (Path volume : inDataDir(volumes)) {
            trusted.put(volume, volume.toRealPath());
        }
        return new PinnedSources(directory.bundle().resolve("pinned"), account, hidden(), trusted);
    }

    private static void add(List<LaunchPlan.Field> fields, String kind, List<Path> paths) {
        paths.forEach(path -> fields.add(new LaunchPlan.Field(kind, path.toString())));
    }

    private static boolean isBelow(Path path, List<Path> directories) {
        return directories.stream().anyMatch(path::startsWith);
    }

    /** Resolves links as far as the path exists. */
    private static Path realPath(Path path) throws IOException {
        Path parent = path.getParent();
        Path known = parent == null || Files.exists(path)
                ? path
                : realPath(parent).resolve(path.getFileName()).normalize();
        return Files.exists(known) ? known.toRealPath() : known;
    }
}
