package io.surestate.cli.job.submit;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.RequestHeader;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.JobWaiter;
import io.surestate.command.follow.OutputFollower;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.input.Submitter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Submits a job file, a batch script or Kubernetes Jobs ({@code ssctl job submit}). */
@Command(
        description = {
            "Submit a job file (YAML or JSON), a batch script, or Kubernetes Jobs.",
            "A batch script starts with #! and requests resources in #SURESTATE lines, which take the options of ssctl job run. Each task runs the script. One with #SBATCH lines runs once, as under sbatch. Options given here win over the file."
        },
        footer = {
            "",
            "Examples:",
            "  ssctl job submit -f count-up.yaml --follow",
            "  ssctl job submit train.sh -- --epochs 3",
            "  ssctl job submit -f k8s/ --image-dir /images",
            "  ssctl job get count-up -o yaml | ssctl job submit -f -"
        })
public final class JobSubmit extends ClusterCommand {

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Job file, script, or directory of Kubernetes manifests; - = standard input.")
    private String file = "";

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "SCRIPT",
            description = "The same without -f: job file, or script that begins with #!.")
    private String script = "";

    @Parameters(index = "1..*", arity = "0..*", paramLabel = "ARGUMENT", description = "Script arguments, after --.")
    private List<String> arguments = List.of();

    @Option(names = "--validate-only", description = "Check everything, change nothing.")
    private boolean validateOnly;

    @Mixin
    private final SubmitOptions submit = new SubmitOptions();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    @Mixin
    private final UploadOption upload = new UploadOption();

    @Mixin
    private final JobOptions options = new JobOptions();

    @Mixin
    private final KubernetesOptions kubernetes = new KubernetesOptions();

    public JobSubmit(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (file.isEmpty() == script.isEmpty()) {
            throw CliException.usage(
                    "FILE: " + (file.isEmpty() ? "missing" : "two") + " (expected: one job file or script)");
        }
        if (submit.waits() || submit.follows()) {
            context.caller().attach();
        }
        Submitter submitter = Submitter.of(context, "ssctl");
        List<Submission> requested = new JobFiles(context, session, submitter, options, kubernetes, arguments)
                .read(file.isEmpty() ? script : file);
        if (submit.follows()) {
            if (requested.size() > 1) {
                throw CliException.usage("--follow: given for " + requested.size() + " jobs (expected: one job)");
            }
            OutputFollower.requireFollowable(
                    requested.getFirst().tasks(), "submit without --follow, and use ssctl logs -f with --group");
        }
        List<Job> jobs = requested.size() == 1
                ? List.of(send(requested.get(0), validateOnly || submit.dryRun(), session, submitter))
                : sendAll(requested, session, submitter);
        if (submit.dryRun()) {
            return Submission.printDryRun(context, session, jobs, options.format());
        }
        if (submit.follows() && !validateOnly) {
            return Submission.follow(context, session, jobs.getFirst());
        }
        Submission.print(
                context, jobs, options.format(), validateOnly ? " is valid; nothing was changed" : " submitted");
        if (!submit.waits() || validateOnly) {
            return ExitCode.DONE;
        }
        context.out().flush();
        return jobs.stream()
                .mapToInt(job -> new JobWaiter(context, session).await(job.getUid()))
                .reduce(ExitCode.DONE, Math::max);
    }

    /** Has the server check all jobs first, so that a mistake in one submits none. */
    private List<Job> sendAll(List<Submission> requested, Session session, Submitter submitter) {
        if (!mutation.requestId().isEmpty()) {
            throw CliException.usage("--request-id: given for " + requested.size() + " jobs (expected: one job)");
        }
        Set<String> names = new HashSet<>();
        for (Submission each : requested) {
            if (!names.add(each.job().getName())) {
                throw CliException.usage("name: " + each.job().getName() + " (expected: a different one for each job)");
            }
        }
        List<Job> checked = sendEach(requested, true, session, submitter);
        return validateOnly || submit.dryRun() ? checked : sendEach(requested, false, session, submitter);
    }

    private List<Job> sendEach(List<Submission> requested, boolean checkOnly, Session session, Submitter submitter) {
        List<Job> admitted = new ArrayList<>();
        for (Submission each : requested) {
            try {
                admitted.add(send(each, checkOnly, session, submitter));
            } catch (SurestateException failed) {
                String submitted = checkOnly || admitted.isEmpty()
                        ? "none"
                        : admitted.stream().map(Job::getName).collect(Collectors.joining(", "));
                context.err().println("ssctl: stopped at job " + each.job().getName() + "; submitted: " + submitted);
                throw failed;
            }
        }
        return admitted;
    }

    private Job send(Submission requested, boolean checkOnly, Session session, Submitter submitter) {
        RequestHeader header = session.header(mutation.requestId()).toBuilder()
                .setValidateOnly(checkOnly)
                .build();
        return upload.addTo(requested, session, checkOnly, submitter)
                .send(
                        session,
                        SubmitJobRequest.newBuilder()
                                .setHeader(header)
                                .setAllowFuture(submit.allowFuture())
                                .setAttach(submit.follows())
                                .build(),
                        submitter);
    }
}
