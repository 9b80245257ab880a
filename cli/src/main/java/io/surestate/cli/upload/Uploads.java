package io.surestate.cli.upload;

import com.google.protobuf.ByteString;
import io.surestate.api.Checksums;
import io.surestate.api.ImageReference;
import io.surestate.api.Names;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.PutUploadPartRequest;
import io.surestate.api.v1.StagingGrpc;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.Caller;
import io.surestate.command.CliException;
import io.surestate.command.FileStatus;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Replaces the directories that the groups of jobs name by their digests, and sends each of them once. Not thread-safe. */
public final class Uploads {
    private static final Duration PART_TIMEOUT = Duration.ofMinutes(2);

    private final Session session;
    private final Submitter submitter;
    private final boolean gitignore;
    private final List<String> excluded;
    private final Map<Sent, String> digests = new HashMap<>();

    private record Sent(String tenant, String directory) {}

    /** @param excluded patterns as in a {@code .gitignore} at the top */
    public Uploads(Session session, Submitter submitter, boolean gitignore, List<String> excluded) {
        this.session = session;
        this.submitter = submitter;
        this.gitignore = gitignore;
        this.excluded = excluded;
    }

    public static boolean namesDirectory(JobSpec spec) {
        return spec.getGroupsList().stream().map(TaskGroup::getUpload).anyMatch(Uploads::isDirectory);
    }

    private static boolean isDirectory(String upload) {
        return !upload.isEmpty() && !ImageReference.isDigest(upload);
    }

    /** Makes the directories of a job relative to the file that it was read from. Those of a pipe stay as they are. */
    public static JobSpec besideFile(JobSpec spec, String file, Caller caller) {
        if (!namesDirectory(spec)
                || file.equals("-")
                || file.matches("/dev/(stdin|fd/.*)")
                || caller.status(Path.of(file))
                        .filter(FileStatus::isRegularFile)
                        .isEmpty()) {
            return spec;
        }
        JobSpec.Builder moved = spec.toBuilder();
        moved.getGroupsBuilderList().stream()
                .filter(group -> isDirectory(group.getUpload()))
                .forEach(group -> group.setUpload(
                        Path.of(file).resolveSibling(path(group.getUpload())).toString()));
        return moved.build();
    }

    private static Path path(String directory) {
        try {
            return Path.of(directory);
        } catch (InvalidPathException noPath) {
            throw Values.bad("upload", directory, "a directory");
        }
    }

    /** With {@code checkOnly}, it sends nothing. */
    public JobSpec resolve(JobSpec spec, String tenant, boolean checkOnly) {
        JobSpec.Builder resolved = spec.toBuilder();
        Map<String, Path> archives = new LinkedHashMap<>();
        Map<String, String> packed = new HashMap<>();
        try {
            try {
                // A command cannot start over in another process once it has sent a part, so all packing comes first.
                for (TaskGroup.Builder group : resolved.getGroupsBuilderList()) {
                    String directory = group.getUpload();
                    if (isDirectory(directory)) {
                        String sent = digests.get(new Sent(tenant, directory));
                        group.setUpload(
                                sent != null
                                        ? sent
                                        : packed.computeIfAbsent(directory, _ -> pack(directory, archives)));
                    }
                }
                for (Map.Entry<String, Path> archive : archives.entrySet()) {
                    if (!checkOnly) {
                        String digest = packed.getOrDefault(archive.getKey(), "");
                        send(
                                archive.getValue(),
                                PutUploadPartRequest.newBuilder()
                                        .setTenant(tenant)
                                        .setDigest(digest));
                        digests.put(new Sent(tenant, archive.getKey()), digest);
                    }
                }
            } finally {
                for (Path archive : archives.values()) {
                    Files.delete(archive);
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return resolved.build();
    }

    /** Adds the directory's archive to the others, and returns its digest. */
    private String pack(String named, Map<String, Path> archives) {
        Caller caller = submitter.caller();
        Path directory = submitter.directory().resolve(path(named));
        caller.requireLocal(directory);
        if (!Files.isDirectory(directory)) {
            throw Values.bad("upload", named, "a directory");
        }
        try {
            Path archive = Files.createTempFile("ssctl-upload", ".tar.gz");
            archives.put(named, archive);
            // The heap of a resident process is small, and other commands share it.
            UploadFiles files = new UploadFiles(gitignore, excluded).whenMany(caller::requireOwnProcess);
            List<UploadFiles.Entry> entries = files.list(directory);
            files.warnings().forEach(submitter::warn);
            UploadArchive.write(entries, archive, UploadArchive.BYTES_MAX, submitter::warn);
            MessageDigest sha256 = Checksums.sha256();
            try (InputStream in = new DigestInputStream(Files.newInputStream(archive), sha256)) {
                in.transferTo(OutputStream.nullOutputStream());
            }
            return "sha256:" + HexFormat.of().formatHex(sha256.digest());
        } catch (IOException failed) {
            // The caller may have groups or a locale that a resident process lacks.
            caller.requireOwnProcess();
            throw CliException.usage("upload " + Names.printable(named) + ": " + failed.getMessage()
                    + (failed instanceof AccessDeniedException ? ": permission denied" : ""));
        }
    }

    private void send(Path archive, PutUploadPartRequest.Builder part) throws IOException {
        try (InputStream in = Files.newInputStream(archive)) {
            do {
                part.setData(ByteString.copyFrom(in.readNBytes(StagingLimits.PART_BYTES)));
                session.call(StagingGrpc.getPutUploadPartMethod(), part.build(), PART_TIMEOUT);
                part.setIndex(part.getIndex() + 1);
            } while (part.getData().size() == StagingLimits.PART_BYTES);
        }
    }
}
