package io.surestate.cli.job.submit;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.cli.upload.Uploads;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.FileStatus;
import io.surestate.command.connect.Session;
import io.surestate.command.input.GeneratedName;
import io.surestate.command.input.ManifestDirectory;
import io.surestate.command.input.ManifestFiles;
import io.surestate.command.input.Submitter;
import io.surestate.command.script.Script;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.manifest.kubernetes.KubernetesImport;
import io.surestate.slurm.batch.ClusterQueries;
import io.surestate.slurm.batch.SbatchJob;
import io.surestate.slurm.batch.SbatchOptions;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads what {@code ssctl job submit} accepts: a job file, a batch script, or Kubernetes manifests.
 *
 * @param arguments of a script
 */
record JobFiles(
        CliContext context,
        Session session,
        Submitter submitter,
        JobOptions options,
        KubernetesOptions kubernetes,
        List<String> arguments) {
    private static final String WHAT = "a job file";
    private static final int DIRECTORY_CHARS_MAX = 4 << 20;

    /** Returns at least one job. */
    List<Submission> read(String file) {
        if (!file.equals("-")
                && context.caller()
                        .status(Path.of(file))
                        .filter(FileStatus::isDirectory)
                        .isPresent()) {
            return fromKubernetes(file, manifestsIn(Path.of(file)));
        }
        return ManifestFiles.read(
                context.caller(), file, context.in(), WHAT, (source, text) -> parse(file, source, text));
    }

    private List<Submission> parse(String file, String source, String text) {
        if (!Script.isOne(text) && KubernetesImport.recognizes(text)) {
            return fromKubernetes(source, Map.of(source, text));
        }
        kubernetes.requireNone(source);
        if (Script.isOne(text)) {
            return List.of(fromScript(Script.of(source, text)));
        }
        requireNoArguments(source);
        Job job = new ManifestReader().readJob(source, text);
        return List.of(withOptions(job.toBuilder()
                .setSpec(Uploads.besideFile(job.getSpec(), file, context.caller()))
                .build()));
    }

    private Submission fromScript(Script batch) {
        if (batch.has(Script.SURESTATE) || !batch.has(Script.SBATCH)) {
            return BatchScript.read(batch, arguments, options, submitter, context.random());
        }
        SbatchJob sbatch = new SbatchJob(
                batch,
                SbatchOptions.merge(batch, options.asSbatchOptions(), submitter),
                submitter,
                new ClusterQueries(session, context));
        Job.Builder job = Job.newBuilder()
                .setName(GeneratedName.ofMany(sbatch.name(), context.random()))
                .setTenant(sbatch.tenant())
                .setSpec(sbatch.spec(arguments, options.variables(submitter)));
        options.applyAfterTranslation(job, submitter);
        return new Submission(job.build());
    }

    private Map<String, String> manifestsIn(Path directory) {
        Map<String, String> manifests = new LinkedHashMap<>();
        long chars = 0;
        for (Path file : ManifestDirectory.list(context.caller(), directory)) {
            String text =
                    ManifestFiles.read(context.caller(), file.toString(), context.in(), WHAT, (source, whole) -> whole);
            chars += text.length();
            if (chars > DIRECTORY_CHARS_MAX) {
                throw CliException.usage(
                        directory + ": too large (expected: at most " + DIRECTORY_CHARS_MAX + " characters in all)");
            }
            if (KubernetesImport.recognizes(text)) {
                manifests.put(file.toString(), text);
            } else {
                submitter.warn(file + ": no Kubernetes manifest; skipped");
            }
        }
        return manifests;
    }

    private List<Submission> fromKubernetes(String source, Map<String, String> manifests) {
        requireNoArguments(source);
        List<Job> jobs = kubernetes.translate(manifests, submitter, context.random());
        if (jobs.isEmpty()) {
            throw CliException.usage(source + ": no Kubernetes Job (expected: apiVersion: batch/v1 and kind: Job)");
        }
        List<Submission> submissions = jobs.stream().map(this::withOptions).toList();
        for (Submission each : submissions) {
            JobSpec spec = each.job().getSpec();
            if (spec.getRetry().getMaxAttempts() == 1 && !spec.getNoRequeue()) {
                submitter.warn(
                        each.job().getName()
                                + ": backoffLimit: 0 does not count lost nodes, preemptions and drains, after which the job starts again; --no-requeue forbids that");
            }
        }
        return submissions;
    }

    private Submission withOptions(Job read) {
        Job.Builder job = read.toBuilder();
        options.applyTo(job, submitter);
        return new Submission(job.build());
    }

    private void requireNoArguments(String source) {
        if (!arguments.isEmpty()) {
            throw CliException.usage(
                    "ARGUMENT: " + arguments.get(0) + " (expected: none, as " + source + " is not a script)");
        }
    }
}
