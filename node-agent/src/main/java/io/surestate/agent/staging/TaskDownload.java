package io.surestate.agent.staging;

import com.google.protobuf.ByteString;
import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.oci.LayerUnpacker;
import io.surestate.api.Checksums;
import io.surestate.api.Names;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.v1.FetchFilesResponse;
import io.surestate.api.v1.FetchInputRequest;
import io.surestate.api.v1.GetUploadPartRequest;
import io.surestate.api.v1.InputSource;
import io.surestate.api.v1.ListInputSourcesRequest;
import io.surestate.api.v1.StagedAllocation;
import io.surestate.api.v1.StagingGrpc;
import io.surestate.api.v1.TaskGroup;
import io.surestate.client.AnswerStream;
import io.surestate.client.ClusterClient;
import io.surestate.client.SurestateException;
import io.surestate.manifest.Quantity;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.zip.GZIPInputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fills the staging directory of one task. Single use; blocks. */
final class TaskDownload {
    /** Long enough for an election, or for the restart of an agent that has an input. */
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** For a node pool to start a node that has an input. */
    private static final Duration BOOT_PATIENCE = Duration.ofMinutes(45);

    private static final Duration BOOT_POLL = Duration.ofSeconds(2);
    private static final int FETCH_ATTEMPTS_MAX = 8;
    private static final Logger LOG = LoggerFactory.getLogger(TaskDownload.class);

    private final ClusterClient client;
    private final StagedAllocation allocation;
    private final TaskGroup group;
    private final StagingDirectory directory;
    private final BooleanSupplier cancelled;
    private long bytes;
    private long entries;

    TaskDownload(
            ClusterClient client,
            StagedAllocation allocation,
            TaskGroup group,
            StagingDirectory directory,
            BooleanSupplier cancelled) {
        this.client = client;
        this.allocation = allocation;
        this.group = group;
        this.directory = directory;
        this.cancelled = cancelled;
    }

    /** Returns why it failed; an empty text if it is complete. */
    String run() throws IOException {
        directory.create();
        String step = "upload";
        try {
            if (!group.getUpload().isEmpty()) {
                upload();
            }
            step = "inputs";
            for (InputSource source : awaitSources()) {
                step = "input " + source.getDirectory();
                input(source);
            }
            return "";
        } catch (IOException | SurestateException | TimeoutException | IllegalArgumentException failed) {
            DurableFiles.removeTree(directory.files());
            return step + " not staged: " + failed.getMessage();
        }
    }

    private void upload() throws IOException {
        Path archive = directory.path().resolve("archive");
        MessageDigest sha256 = Checksums.sha256();
        try (OutputStream out = new DigestOutputStream(Files.newOutputStream(archive), sha256)) {
            GetUploadPartRequest.Builder request =
                    GetUploadPartRequest.newBuilder().setAllocation(allocation);
            ByteString data;
            do {
                requireWanted();
                data = client.call(StagingGrpc.getGetUploadPartMethod(), request.build(), PATIENCE)
                        .getData();
                data.writeTo(out);
                request.setIndex(request.getIndex() + 1);
            } while (data.size() == StagingLimits.PART_BYTES);
        }
        String digest = "sha256:" + HexFormat.of().formatHex(sha256.digest());
        if (!digest.equals(group.getUpload())) {
            throw new IOException(Names.message("digest", digest, group.getUpload()));
        }
        try (InputStream in = new BufferedInputStream(new GZIPInputStream(Files.newInputStream(archive)))) {
            // The reader of tar takes less than one block for an empty archive.
            in.mark(TarConstants.DEFAULT_RCDSIZE);
            in.skipNBytes(TarConstants.DEFAULT_RCDSIZE);
            in.reset();
            unpack(in, directory.files());
        } catch (EOFException tooShort) {
            throw new IOException("it ends early (expected: a tar archive, compressed with gzip)", tooShort);
        }
        Files.delete(archive);
    }

    private List<InputSource> awaitSources() throws IOException {
        for (long polls = BOOT_PATIENCE.dividedBy(BOOT_POLL); polls > 0; polls--) {
            List<InputSource> sources = sources();
            if (sources.stream().noneMatch(InputSource::getNodeStarting)) {
                return sources;
            }
            requireWanted();
            try {
                Thread.sleep(BOOT_POLL.toMillis());
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                throw new IOException("the agent is stopping", stopped);
            }
        }
        throw new IOException("a node that has them is off, and its pool did not start it within "
                + Quantity.formatDuration(BOOT_PATIENCE.toMillis()));
    }

    private List<InputSource> sources() {
        return group.getInputsCount() == 0
                ? List.of()
                : client.call(
                                StagingGrpc.getListInputSourcesMethod(),
                                ListInputSourcesRequest.newBuilder()
                                        .setAllocation(allocation)
                                        .build(),
                                PATIENCE)
                        .getSourcesList();
    }

    private void input(InputSource source) throws IOException, TimeoutException {
        Path archive = directory.path().resolve("archive");
        FetchInputRequest request = FetchInputRequest.newBuilder()
                .setAllocation(allocation)
                .setSource(source)
                .build();
        int attempt = 1;
        while (!fetch(request, archive, attempt == FETCH_ATTEMPTS_MAX)) {
            attempt++;
        }
        if (Files.size(archive) == 0) {
            throw new IOException(Names.message(
                    "path",
                    group.getInputs(source.getInput()).getPath(),
                    "a file or directory that the task has left in its own directory"));
        }
        try (InputStream in = new BufferedInputStream(Files.newInputStream(archive))) {
            unpack(in, directory.directory("inputs/" + source.getDirectory()));
        }
        Files.delete(archive);
    }

    /**
     * Writes the archive of an input. Returns false if a server or agent failed during the transfer, which must then begin again. The
     * client itself repeats a call that does not begin, with backoff.
     */
    private boolean fetch(FetchInputRequest request, Path archive, boolean lastAttempt)
            throws IOException, TimeoutException {
        long received = 0;
        try (OutputStream out = Files.newOutputStream(archive);
                AnswerStream<FetchFilesResponse> answers =
                        client.stream(StagingGrpc.getFetchInputMethod(), request, PATIENCE)) {
            while (answers.hasNext(PATIENCE)) {
                requireWanted();
                ByteString data = answers.next().getData();
                received += data.size();
                requireWithinLimits(bytes + received, entries);
                data.writeTo(out);
            }
            return true;
        } catch (SurestateException | TimeoutException broken) {
            boolean refused = broken instanceof SurestateException failed
                    && !failed.detail().getRetryable();
            if (refused || received == 0 || lastAttempt) {
                throw broken;
            }
            LOG.warn(
                    "Transfer of an input interrupted, starting again: allocation={} {}",
                    allocation.getId(),
                    broken.getMessage());
            return false;
        }
    }

    private void unpack(InputStream tar, Path target) throws IOException {
        LayerUnpacker unpacker = new LayerUnpacker(
                target, false, StagingLimits.UNPACKED_BYTES_MAX - bytes, StagingLimits.ENTRIES_MAX - entries);
        try {
            unpacker.lay(tar);
        } finally {
            bytes += unpacker.bytes();
            entries += unpacker.entries();
            requireWithinLimits(bytes, entries);
        }
    }

    private static void requireWithinLimits(long bytes, long entries) throws IOException {
        if (bytes < 0 || bytes > StagingLimits.UNPACKED_BYTES_MAX || entries > StagingLimits.ENTRIES_MAX) {
            throw new IOException(
                    "too large (expected: at most " + Quantity.formatBytes(StagingLimits.UNPACKED_BYTES_MAX) + " and "
                            + StagingLimits.ENTRIES_MAX + " files in upload and inputs together)");
        }
    }

    private void requireWanted() throws IOException {
        if (cancelled.getAsBoolean()) {
            throw new IOException("the task was stopped");
        }
    }
}
