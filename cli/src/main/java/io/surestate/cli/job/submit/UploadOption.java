package io.surestate.cli.job.submit;

import io.surestate.api.v1.Job;
import io.surestate.cli.upload.Uploads;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.command.input.Submitter;
import io.surestate.command.input.Values;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The option {@code --upload}, and those that select its files. */
final class UploadOption {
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
                    "With an upload: also leave out these files, as a line of .gitignore does; !PATTERN sends ignored ones. Repeatable.")
    private List<String> excluded = List.of();

    @Option(names = "--no-gitignore", description = "With an upload: send the files that .gitignore names too.")
    private boolean noGitignore;

    private Optional<Uploads> uploads = Optional.empty();

    /** Returns the job with its uploads, each of which is sent once, and not for a job that is only checked. */
    Submission addTo(Submission submission, Session session, boolean checkOnly, Submitter submitter) {
        Job.Builder job = submission.job().toBuilder();
        directory.map(Path::toString).ifPresent(named -> {
            if (named.isEmpty()) {
                throw Values.bad("--upload", named, "a directory");
            }
            job.getSpecBuilder().getGroupsBuilderList().forEach(group -> group.setUpload(named));
        });
        if (!Uploads.namesDirectory(job.getSpec())) {
            if (noGitignore || !excluded.isEmpty()) {
                throw CliException.usage(
                        "--exclude, --no-gitignore: without --upload (expected: --upload DIR beside them, or upload in the job file)");
            }
            return submission;
        }
        uploads = uploads.or(() -> Optional.of(new Uploads(session, submitter, !noGitignore, excluded)));
        String tenant = session.tenant().isEmpty() ? job.getTenant() : session.tenant();
        return new Submission(job.setSpec(uploads.orElseThrow().resolve(job.getSpec(), tenant, checkOnly))
                .build());
    }
}
