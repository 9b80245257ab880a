package io.surestate.agent.launch;

import io.surestate.agent.checkpoint.CheckpointMounts;
import io.surestate.agent.environment.HostFiles;
import io.surestate.agent.files.FileAccess;
import io.surestate.agent.files.MountTable;
import io.surestate.agent.host.Account;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.host.TaskDeniedException;
import io.surestate.agent.imex.ImexDevices;
import io.surestate.agent.secret.SecretStore;
import io.surestate.api.Names;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Prepares the account, directories and file system view of one authenticated task; {@code Sandbox.pm} applies them. May block. */
final class Sandbox {
    private static final Logger LOG = LoggerFactory.getLogger(Sandbox.class);
    private static final List<Path> PRIVATE =
            Stream.of("/tmp", "/var/tmp", "/run/lock", "/dev/shm").map(Path::of).toList();
    /** An account's service manager would start processes outside the sandbox. */
    private static final Path LOGIN_SESSIONS = Path.of("/run/user");

    private final DriverSettings settings;
    private final SandboxPolicy policy;
    private final DesiredTask task;
    private final TaskDirectory directory;
    private final Account account;
    private final FileAccess files;

    /** Is the shared file system of {@code checkpointDir}, if the task can start without it. */
    private final Optional<MountTable.Share> optionalShare;

    /** Says whether that file system hangs, so that nothing on it may be touched. */
    private final boolean outage;

    /** @throws TaskDeniedException if this node cannot isolate the task */
    Sandbox(DriverSettings settings, DesiredTask task, TaskDirectory directory, Account account) throws IOException {
        this.settings = settings;
        this.policy = settings.sandbox();
        this.task = task;
        this.directory = directory;
        this.account = account;
        this.files = settings.shares().helpers().forTask(Optional.of(account));
        this.optionalShare = settings.shares()
                .unneededCheckpointShare(task)
                .filter(share -> !settings.dataDir().startsWith(share.mountPoint()));
        this.outage = optionalShare.isPresent() && !settings.shares().checkpointDirAnswers();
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
            // The token also opens the job's tasks that have no image, so a container gets it only on request.
            if (policy.credentials().isPresent() && (!hasImage() || task.getMaxChildren() > 0)) {
                policy.credentials().get().write(task, hostFiles.directory(), account);
            }
        }
        if (task.hasCheckpoint() && !settings.usesDefaultCheckpoints(task)) {
            checkCheckpointBase();
        }
        if (settings.tools().privileged()) {
            account.own(directory.work());
        }
    }

    private boolean hasImage() {
        return !task.getGroup().getImage().isEmpty();
    }

    private void checkCheckpointBase() throws IOException {
        Path base = settings.checkpointBase(task);
        if (isBelow(files.resolve(base), hidden()) || (policy.isolate() && !hasImage() && isPrivate(base))) {
            throw new TaskDeniedException(Names.message(
                    "checkpoint.where", base.toString(), "outside temporary directories and those of the agent"));
        }
    }

    private boolean isPrivate(Path path) throws IOException {
        return (isBelow(path, PRIVATE) || isBelow(files.resolve(path), PRIVATE))
                && !isBelow(files.resolve(path), shared(List.of()));
    }

    /** The launcher's instructions for a task without an image. */
    List<LaunchPlan.Field> hostFields(MpsLimits mps, List<Path> volumes) throws IOException {
        List<LaunchPlan.Field> fields = new ArrayList<>(List.of(new LaunchPlan.Field("ids", account.ids())));
        if (policy.isolate()) {
            add(fields, "sandbox", List.of(settings.sandboxOf(task)));
            List<Path> own = PRIVATE.stream()
                    .filter(path -> !mps.mounts().contains(path))
                    .toList();
            add(fields, "private", own);
            add(fields, "share", shared(mps.mounts()));
            add(fields, "expose", List.of(settings.scriptsDir(), directory.work()));
            addTenantCheckpoints(fields);
            add(fields, "expose", inDataDir(volumes));
            List<Path> hidden = hiddenOnNode();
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

    /** Shows the task the checkpoints of its own tenant, and no others. In an outage, the launcher can only cover their whole file system. */
    private void addTenantCheckpoints(List<LaunchPlan.Field> fields) throws IOException {
        if (!outage) {
            add(fields, optionalShare.isPresent() ? "tenant" : "expose", ownTenantCheckpoints());
            add(fields, optionalShare.isPresent() ? "tenants" : "hide", List.of(tenantCheckpoints()));
        }
        if (optionalShare.isPresent() && policy.accounts().isShared(task)) {
            Path mountPoint = optionalShare.get().mountPoint();
            add(fields, "cover", List.of(mountPoint));
            if (outage) {
                fields.add(
                        new LaunchPlan.Field("warning", mountPoint + " does not answer, and is closed to this task"));
            }
        }
    }

    private List<Path> ownTenantCheckpoints() {
        // Also without checkpoints of its own: only a directory that exists can be hidden.
        try {
            if (CheckpointMounts.of(settings.dataDir(), files)
                    .problem(settings.checkpointDir())
                    .isEmpty()) {
                return List.of(CheckpointSetup.createTenantDirectory(settings, task));
            }
        } catch (IOException e) {
            LOG.warn(
                    "Checkpoints of tenant {} are unavailable to allocation {}: {}",
                    task.getTenant(),
                    directory.id(),
                    e.toString());
        }
        return List.of();
    }

    /** An attach hook mounts a volume in the data directory so that only its task sees it. */
    private List<Path> inDataDir(List<Path> volumes) {
        return volumes.stream()
                .filter(volume -> volume.normalize().startsWith(settings.dataDir()) && Files.exists(volume))
                .toList();
    }

    private Path tenantCheckpoints() throws IOException {
        return outage
                ? optionalShare
                        .orElseThrow()
                        .resolved()
                        .resolve(settings.tenantCheckpoints().getFileName())
                : files.resolve(settings.tenantCheckpoints());
    }

    private List<Path> hidden() throws IOException {
        return Stream.concat(Stream.of(tenantCheckpoints()), hiddenOnNode().stream())
                .toList();
    }

    private List<Path> hiddenOnNode() throws IOException {
        List<Path> paths =
                new ArrayList<>(List.of(LOGIN_SESSIONS, FileAccess.local().resolve(settings.dataDir())));
        for (Path secret : policy.secrets()) {
            paths.add(FileAccess.local().resolve(secret));
        }
        SecretStore.base().ifPresent(paths::add);
        return paths;
    }

    /** Returns what the task would not see of the node's files, if it had no image. */
    TaskView view() throws IOException {
        List<Path> hidden = new ArrayList<>(hidden());
        for (Path temporary : policy.isolate() ? PRIVATE : List.<Path>of()) {
            hidden.add(FileAccess.local().resolve(temporary));
        }
        List<Path> shown = new ArrayList<>(List.of(tenantCheckpoints().resolve(task.getTenant())));
        shown.addAll(shared(List.of()));
        return new TaskView(Optional.of(account), hidden, shown);
    }

    /** The mount sources of a task with an image. */
    PinnedSources containerSources(List<Path> volumes) throws IOException {
        Map<Path, Path> trusted = new HashMap<>();
        for (DesiredTask publisher : task.hasResumeSource()
                ? List.of(task, DriverSettings.inEarlierJob(task, task.getResumeSource()))
                : List.of(task)) {
            if (publisher.hasCheckpoint() && settings.usesDefaultCheckpoints(publisher)) {
                Path base = settings.checkpointBase(publisher);
                Path member = DriverSettings.checkpointMember(publisher);
                // Links below the base are the job's, and must not be resolved.
                trusted.put(base.resolve(member), files.resolve(base).resolve(member));
            }
        }
        trusted.put(directory.work(), directory.work().toRealPath());
        for (Path volume : inDataDir(volumes)) {
            trusted.put(volume, volume.toRealPath());
        }
        return PinnedSources.confined(directory, account, settings.shares().helpers(), hidden(), trusted);
    }

    private static void add(List<LaunchPlan.Field> fields, String kind, List<Path> paths) {
        paths.forEach(path -> fields.add(new LaunchPlan.Field(kind, path.toString())));
    }

    private static boolean isBelow(Path path, List<Path> directories) {
        return directories.stream().anyMatch(path::startsWith);
    }
}
