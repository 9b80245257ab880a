package io.surestate.cli.job.submit;

import com.google.protobuf.ByteString;
import io.surestate.api.Checksums;
import io.surestate.api.limits.StagingLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.PutUploadPartRequest;
import io.surestate.api.v1.StagingGrpc;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --upload}, and those that select its files. */
final class UploadOption {
    private static final Duration PART_TIMEOUT = Duration.ofMinutes(2);

    @Option(
            names = "--upload",
            paramLabel = "DIR",
            description =
                    "Send this directory with the job; each task starts in a copy of it. At most 256Mi after compression; .git and what its .gitignore files name are left out.")
    private Optional<Path> directory = Optional.empty();

    @Option(
            names = "--exclude",
            paramLabel = "PATTERN",
            description =
                    "With --upload: also leave out these files, as a line of .gitignore does; !PATTERN sends ignored ones. Repeatable.")
    private List<String> excluded = List.of();

    @Option(names = "--no-gitignore", description = "With --upload: send the files that .gitignore names too.")
    private boolean noGitignore;

    private Optional<String> digest = Optional.empty();

    /** Returns the job with the upload, which is sent once, and not for a job that is only checked. */
    Submission addTo(Submission submission, Session session, boolean checkOnly, Submitter submitter) {
        if (directory.isEmpty()) {
            if (noGitignore || !excluded.isEmpty()) {
                throw CliException.usage(
                        "--exclude, --no-gitignore: without --upload (expected: --upload DIR beside them)");
            }
            return submission;
        }
        Job.Builder job = submission.job().toBuilder();
        String tenant = session.tenant().isEmpty() ? job.getTenant() : session.tenant();
        String packed = digest.orElseGet(() -> packAndSend(directory.get(), session, tenant, checkOnly, submitter));
        digest = Optional.of(packed).filter(sent -> !checkOnly);
        job.getSpecBuilder().getGroupsBuilderList().forEach(group -> group.setUpload(packed));
        return new Submission(job.build());
    }

    private String packAndSend(Path directory, Session session, String tenant, boolean checkOnly, Submitter submitter) {
        submitter.caller().requireOwnProcess();
        if (directory.toString().isEmpty() || !Files.isDirectory(directory)) {
            throw Values.bad("--upload", directory.toString(), "a directory");
        }
        try {
            Path archive = Files.createTempFile("ssctl-upload", ".tar.gz");
            try {
                UploadFiles files = new UploadFiles(!noGitignore, excluded);
                List<UploadFiles.Entry> entries = files.list(directory);
                files.warnings().forEach(submitter::warn);
                UploadArchive.write(entries, archive, UploadArchive.BYTES_MAX, submitter::warn);
                MessageDigest sha256 = Checksums.sha256();
                try (InputStream in = new DigestInputStream(Files.newInputStream(archive), sha256)) {
                    in.transferTo(OutputStream.nullOutputStream());
                }
                String digest = "sha256:" + HexFormat.of().formatHex(sha256.digest());
                if (!checkOnly) {
                    send(
                            archive,
                            session,
                            PutUploadPartRequest.newBuilder().setTenant(tenant).setDigest(digest));
                }
                return digest;
            } finally {
                Files.delete(archive);
            }
        } catch (IOException failed) {
            throw CliException.usage("--upload " + directory + ": " + failed.getMessage()
                    + (failed instanceof AccessDeniedException ? ": permission denied" : ""));
        }
    }

    private static void send(Path archive, Session session, PutUploadPartRequest.Builder part) throws IOException {
        try (InputStream in = Files.newInputStream(archive)) {
            do {
                part.setData(ByteString.copyFrom(in.readNBytes(StagingLimits.PART_BYTES)));
                session.call(StagingGrpc.getPutUploadPartMethod(), part.build(), PART_TIMEOUT);
                part.setIndex(part.getIndex() + 1);
            } while (part.getData().size() == StagingLimits.PART_BYTES);
        }
    }
}
