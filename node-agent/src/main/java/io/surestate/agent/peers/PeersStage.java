package io.surestate.agent.peers;

import com.google.common.io.MoreFiles;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.host.Accounts;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.stage.Launch;
import io.surestate.agent.stage.RecoveredTask;
import io.surestate.agent.stage.TaskStage;
import io.surestate.api.v1.DesiredState;
import io.surestate.api.v1.EndCode;
import io.surestate.api.v1.PeerList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stage that gives a task the file {@code SURESTATE_PEERS}, and replaces that whenever its job's list changes. The tasks of one job
 * and account share a directory named {@code JOB_UID.USER_ID}. It belongs to the agent, so no task can redirect a path.
 */
public final class PeersStage implements TaskStage {

    private static final Logger LOG = LoggerFactory.getLogger(PeersStage.class);
    private static final String FILE = "peers.json";
    private static final long RETRY_MILLIS = 1_000;

    private final Path base;
    private final Executor workers;

    /** This has the newest list of each job on the node, by its uid. */
    private volatile Map<String, PeerList> lists = Map.of();

    /** This has what each directory holds. The stage's monitor guards it and the files. */
    private final Map<Path, PeerList> written = new HashMap<>();

    private boolean recovered;
    private boolean outdated;
    private CompletableFuture<Boolean> update = CompletableFuture.completedFuture(true);
    private long updatedMillis;

    public PeersStage(Path base, Executor workers) {
        this.base = base;
        this.workers = workers;
    }

    @Override
    public String name() {
        return "peers";
    }

    @Override
    public EndCode failureCode() {
        return EndCode.END_CODE_NETWORK_FAILED;
    }

    @Override
    public synchronized List<RecoveredTask> recover(List<KnownTask> launched) throws IOException {
        if (Files.isDirectory(base)) {
            try (Stream<Path> directories = Files.list(base)) {
                directories.forEach(directory -> written.put(directory, PeerList.getDefaultInstance()));
            }
        }
        recovered = !written.isEmpty();
        return List.of();
    }

    @Override
    public void follow(DesiredState desired) {
        Map<String, PeerList> next =
                desired.getPeerListsList().stream().collect(Collectors.toMap(PeerList::getJobUid, list -> list));
        outdated |= recovered || !next.equals(lists);
        recovered = false;
        lists = next;
    }

    @Override
    public void poll(long nowMillis) {
        if (update.isDone() && (outdated || (!update.resultNow() && nowMillis - updatedMillis >= RETRY_MILLIS))) {
            outdated = false;
            updatedMillis = nowMillis;
            update = CompletableFuture.supplyAsync(this::updateAll, workers);
        }
    }

    @Override
    public synchronized void prestart(Launch launch) throws IOException {
        if (!launch.task().getGetsPeers()) {
            return;
        }
        String job = launch.task().getAllocation().getTask().getJobUid();
        Path directory = base.resolve(
                job + "." + Accounts.Numbers.of(launch.workDirectory()).uid());
        for (Path made : List.of(base, directory)) {
            Files.setPosixFilePermissions(Files.createDirectories(made), PosixFilePermissions.fromString("rwx--x--x"));
        }
        written.putIfAbsent(directory, PeerList.getDefaultInstance());
        write(
                directory,
                Optional.ofNullable(lists.get(job)).orElseThrow(() -> new IOException("the task was stopped")));
        launch.addFile("SURESTATE_PEERS", directory, FILE, "/run/surestate/peers");
    }

    /** Returns whether every directory is up to date. */
    private synchronized boolean updateAll() {
        boolean all = true;
        for (Path directory : List.copyOf(written.keySet())) {
            PeerList list = lists.get(MoreFiles.getNameWithoutExtension(directory));
            try {
                if (list == null) {
                    DurableFiles.removeTree(directory);
                    written.remove(directory);
                } else {
                    write(directory, list);
                }
            } catch (IOException failed) {
                LOG.warn("Peers file not updated: directory={} error=\"{}\"", directory, failed.toString());
                all = false;
            }
        }
        return all;
    }

    /** A reader sees the old file or the new one. No task outlives a power cut, so nothing is synced. */
    private void write(Path directory, PeerList list) throws IOException {
        Path file = directory.resolve(FILE);
        if (list.equals(written.get(directory)) || (list.getGroupsCount() == 0 && Files.exists(file))) {
            return;
        }
        Path fresh = Files.createTempFile(directory, "new", "");
        try {
            Files.writeString(fresh, PeersJson.of(list));
            Files.setPosixFilePermissions(fresh, PosixFilePermissions.fromString("r--------"));
            Files.setAttribute(fresh, "unix:uid", Integer.parseUnsignedInt(MoreFiles.getFileExtension(directory)));
            Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(fresh);
        }
        written.put(directory, list);
    }
}
