package io.surestate.cli.simulate;

import io.surestate.api.ErrorCodes;
import io.surestate.api.v1.Job;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.ManifestFiles;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Printer;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.scheduler.virtual.ClusterRefusal;
import io.surestate.sim.external.SchedulerFailure;
import io.surestate.sim.external.TelemetryTrace;
import io.surestate.sim.openb.PolicyResult;
import io.surestate.sim.trace.TraceBounds;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Replays traces and runs what-if queries ({@code ssctl simulate}). */
@Command(
        description = "Replay a trace in virtual time to compare policies, or run a what-if query on a running "
                + "cluster. Only --live needs a server and uses --server, --tenant and --timeout.",
        footer = {
            "",
            "Workloads:",
            "  swf:FILE     a batch log in Standard Workload Format, plain or gzip",
            "  philly:FILE  GPU jobs as CSV: num_gpu, submit_time, duration (both in ms)",
            "               or num_gpu, submission_time, duration (both in seconds)",
            "  gavel:FILE   GPU jobs in steps, tab-separated",
            "  openb:FILE   pods that arrive one by one and stay, on nodes of --cluster",
            "  nextflow:FILE  the trace file of a workflow, to size its tasks' memory",
            "  sacct:FILE   a Slurm site's jobs, from sacct -P, on --cluster under --rules",
            "",
            "Policies of swf, philly and gavel:",
            "  surestate runs the servers' scheduler. The others run in a simple model:",
            "  fcfs, sjf (shortest request first), f1 (a published formula), area (least",
            "  processors x time first; jobs pending for a day go first), area-learned (by",
            "  learned run times; jobs pending for a day and a half go first)",
            "Policies of openb:",
            "  random, bestfit, dotprod, gpu-packing, gpu-clustering, fgd, fgd-learned,",
            "  surestate",
            "Policies of nextflow:",
            "  requests, learned (as the servers do), bandit, fixed rules such as p90*1.15",
            "",
            "Examples:",
            "  ssctl simulate --workload swf:kth.swf.gz --policy fcfs,surestate",
            "  ssctl simulate --workload swf:kth.swf.gz --backfill easy,easy-sjbf -o json",
            "  ssctl simulate --workload swf:lublin.swf --policy fcfs,sjf,f1 \\",
            "      --backfill strict --sequences 10x1024",
            "  ssctl simulate --workload swf:a.swf --jitter 1-8 --plot curves.svg",
            "  ssctl simulate --workload philly:trace.csv --procs 64 --policy fcfs,sjf",
            "  ssctl simulate --workload gavel:jobs.trace --procs 128 --gpu-type v100",
            "  ssctl simulate --workload philly:trace.csv --cluster nodes:planned.yaml \\",
            "      --pack supernode --policy fcfs,sjf",
            "  ssctl simulate --workload philly:trace.csv --fake-nodes 4xnvl72 --pack nvlink",
            "  ssctl simulate --cluster openb:nodes.csv --workload openb:pods.csv \\",
            "      --policy random,bestfit,fgd,surestate",
            "  ssctl simulate --workload swf:kth.swf.gz --scheduler 'python3 mine.py'",
            "  ssctl simulate --workload nextflow:trace.txt",
            "  ssctl simulate --workload sacct:jobs.txt --cluster slurm:slurm.conf \\",
            "      --rules site",
            "  ssctl simulate --faults faults.json --cluster-nodes 400 --job-nodes 368",
            "  ssctl simulate --live --job train.yaml --server s1:7300,s2:7300",
            "  ssctl simulate --live --without node-7,node-8 -o json",
            "  ssctl simulate --live --workload philly:trace.csv --pack supernode"
        })
public final class Simulate implements Callable<Integer> {
    private final CliContext context;
    private final Connection connection;

    @Option(names = "--workload", paramLabel = "FORM:FILE", description = "Trace to replay; see below.")
    private String workload = "";

    @Option(
            names = "--policy",
            split = ",",
            paramLabel = "NAME",
            description =
                    "Queue or placement policies, comma-separated. Default: fcfs; for sacct: area-learned; for openb: surestate; for nextflow: all.")
    private List<String> policies = List.of();

    @Option(
            names = "--scheduler",
            paramLabel = "COMMAND",
            description =
                    "swf, philly, gavel, openb: also run your own scheduler, a program on the scheduler library, with this shell command; may be repeated.")
    private List<String> schedulers = List.of();

    @Option(
            names = "--telemetry",
            paramLabel = "FILE",
            description = "swf, philly, gavel: readings of the nodes for --scheduler, as CSV.")
    private String telemetry = "";

    @Option(
            names = "--plot",
            paramLabel = "FILE",
            description = "Write plots to a self-contained file: .html (zoomable) or .svg.")
    private String plot = "";

    @Option(
            names = "--rules",
            paramLabel = "PATH",
            description =
                    "sacct: job classes, tenants and queue settings, as ssctl import slurm writes them; may be repeated.")
    private List<String> rules = List.of();

    @Mixin
    private final QueueOptions queue = new QueueOptions();

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final PlacementOptions placement = new PlacementOptions();

    @Mixin
    private final LiveOptions live = new LiveOptions();

    @Mixin
    private final DemandOptions demand = new DemandOptions();

    @Mixin
    private final FaultOptions faults = new FaultOptions();

    @Mixin
    private final OutputOption output = new OutputOption();

    public Simulate(CliContext context, Connection connection) {
        this.context = context;
        this.connection = connection;
    }

    @Override
    public Integer call() {
        live.check(!workload.isEmpty());
        demand.checkNodeProcessors(workload, policies);
        try {
            Optional<Path> faultTrace = faults.file(!schedulers.isEmpty());
            if (faultTrace.isPresent()) {
                uses().note("--workload", !workload.isEmpty(), List.of())
                        .note("--live", live.live(), List.of())
                        .note("--pool, --forecast or --periodic", demand.given(), List.of())
                        .checkNoneWith("--faults");
                FaultSimulation.run(new Printer(context.out(), output.format()), faultTrace.get(), faults);
            } else if (demand.given()) {
                demand.run(context, output.format(), workload, queue, uses().note("--live", live.live(), List.of()));
            } else if (live.live()) {
                live();
            } else {
                replay();
            }
        } catch (ClusterRefusal refused) {
            throw CliException.refused(ErrorCodes.shortName(refused.code()) + ": " + refused.getMessage());
        } catch (SchedulerFailure failed) {
            throw CliException.refused("INVALID_ARGUMENT: --scheduler: " + failed.getMessage());
        }
        return ExitCode.DONE;
    }

    private void replay() {
        if (workload.isEmpty()) {
            throw CliException.usage("--workload: missing (expected: "
                    + String.join(
                            ", ",
                            TraceFile.ALL_FORMATS.stream()
                                    .map(form -> form + ":FILE")
                                    .toList()) + ")");
        }
        TraceFile trace = TraceFile.of("--workload", workload, TraceFile.ALL_FORMATS);
        PlotFile page = PlotFile.of(plot);
        boolean placing = trace.form().equals(TraceFile.OPENB);
        uses().check(trace.form());
        if (placing) {
            place(trace, page);
        } else if (trace.form().equals(TraceFile.SACCT)) {
            SiteSimulation.run(
                    context,
                    new Printer(context.out(), output.format()),
                    new SiteSimulation.Request(trace, cluster.slurmConf(), rules, policies, queue.backfill()));
        } else if (trace.form().equals(TraceFile.NEXTFLOW)) {
            SizingSimulation.run(new Printer(context.out(), output.format()), trace, policies, placement.seeds());
        } else {
            queue(trace, page, gangSetup());
        }
    }

    private OptionValidator uses() {
        OptionValidator uses = new OptionValidator();
        queue.note(uses);
        cluster.note(uses);
        placement.note(uses);
        return uses.note("--policy", !policies.isEmpty(), TraceFile.POLICY_FORMATS)
                .note("--scheduler", !schedulers.isEmpty(), TraceFile.SCHEDULER_FORMATS)
                .note("--telemetry", !telemetry.isEmpty(), TraceFile.QUEUE_FORMATS)
                .note("--rules", !rules.isEmpty(), List.of(TraceFile.SACCT))
                .note("--plot", !plot.isEmpty(), TraceFile.PLOTTED_FORMATS);
    }

    private void live() {
        if (workload.isEmpty()) {
            uses().checkNone();
            WhatIfSimulation simulation = question();
            OutcomeTable.print(context.out(), output.format(), simulation.outcomes(), simulation.revision());
            return;
        }
        TraceFile trace = TraceFile.of("--workload", workload, TraceFile.GANG_FORMATS);
        uses().check(trace.form());
        if (cluster.given() || queue.procs().isPresent()) {
            throw CliException.usage(
                    cluster.option() + ", --procs: given with --live (expected: left out, the cluster has its nodes)");
        }
        if (ServersPolicy.isAmong(policies)) {
            throw CliException.usage(
                    ServersPolicy.OPTION + ": given with --live (expected: with --cluster or --procs)");
        }
        PlotFile page = PlotFile.of(plot);
        queue(trace, page, Optional.of(cluster.gangSetup(question())));
    }

    private WhatIfSimulation question() {
        Optional<Job> job = live.job().isEmpty()
                ? Optional.empty()
                : Optional.of(ManifestFiles.read(
                        context.caller(),
                        live.job(),
                        context.in(),
                        "a job file",
                        (source, text) -> new ManifestReader().readJob(source, text)));
        try (Session session = connection.open()) {
            LiveCluster running = new LiveCluster(session);
            Optional<LiveCluster.Checked> checked = job.map(running::checked);
            WhatIfSimulation simulation = new WhatIfSimulation(running.copy());
            simulation.without(live.without());
            checked.ifPresent(simulation::submitted);
            return simulation;
        }
    }

    private void queue(TraceFile trace, PlotFile page, Optional<GangSetup> gangSetup) {
        QueueSimulation simulation = QueueSimulation.of(
                trace,
                policies,
                new QueueSimulation.Schedulers(schedulers, faults.restartSeconds(), telemetry()),
                queue,
                demand.nodeProcessors(),
                gangSetup);
        List<QueueRow> rows;
        try (ProgressLine progress = ProgressLine.on(context, simulation.totalJobs(), "jobs")) {
            rows = simulation.run(progress::step);
        }
        page.write(() -> QueueCurves.of(trace.name(), rows));
        QueueTable.print(context.out(), output.format(), rows, simulation.notes(rows));
    }

    private TelemetryTrace telemetry() {
        if (telemetry.isEmpty()) {
            return TelemetryTrace.NONE;
        }
        if (schedulers.isEmpty()) {
            throw CliException.usage("--telemetry: given without --scheduler (expected: both)");
        }
        Path file = Path.of(telemetry);
        return TraceErrors.of(file, () -> TelemetryTrace.read(file, TraceBounds.ordinary()));
    }

    private Optional<GangSetup> gangSetup() {
        if (cluster.given() && queue.procs().isPresent()) {
            throw CliException.usage("--procs: given with " + cluster.option() + " (expected: one of them)");
        }
        return cluster.gangSetup(context.in());
    }

    private void place(TraceFile trace, PlotFile page) {
        PlacementSimulation simulation =
                PlacementSimulation.of(trace, policies, schedulers, cluster.openb(), placement);
        List<PolicyResult> results;
        try (ProgressLine progress = ProgressLine.on(context, simulation.steps(), "% of runs")) {
            results = simulation.run(context.threads(), progress::step);
        }
        page.write(() -> PlacementCurves.of(trace.name(), results));
        PlacementTable.print(context.out(), output.format(), results);
    }
}
