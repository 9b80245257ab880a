package io.surestate.cli.simulate;

import io.surestate.api.Names;
import io.surestate.command.CliException;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.sim.Progress;
import io.surestate.sim.batch.BatchReplay;
import io.surestate.sim.batch.EventOrder;
import io.surestate.sim.batch.JobLog;
import io.surestate.sim.batch.QueueOutcome;
import io.surestate.sim.batch.ReplaySetting;
import io.surestate.sim.batch.Replayed;
import io.surestate.sim.batch.Sequences;
import io.surestate.sim.batch.Workload;
import io.surestate.sim.external.TelemetryTrace;
import io.surestate.sim.nodes.ExternalDispatcher;
import io.surestate.sim.nodes.GangOutcome;
import io.surestate.sim.nodes.NodeMachine;
import io.surestate.sim.nodes.SchedulerReplay;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Compares queue policies on the same jobs. Not thread-safe. */
final class QueueSimulation {
    private static final int JITTER_SECONDS_MAX = 59;
    private static final List<String> ORDER_DEFAULT = List.of(QueueOrder.FCFS.label());

    private final List<QueueOrder> orders;
    private final List<Backfill> backfills;
    private final Optional<ServersPolicy> servers;
    private final Schedulers schedulers;
    private final boolean gpus;
    private final EventOrder events;
    private final Workload workload;
    /** Makes the logs to replay one by one, so that there is one at a time. */
    private final List<Supplier<JobLog>> logs;

    private final long totalJobs;
    /** Where gangs are placed; empty = GPUs or processors are only counted. */
    private final Optional<GangSetup> gangSetup;

    /** The commands of the user's schedulers, what a preemption costs a job, and the readings of the nodes. */
    record Schedulers(List<String> commands, long restartSeconds, TelemetryTrace telemetry) {}

    private QueueSimulation(
            List<QueueOrder> orders,
            List<Backfill> backfills,
            Optional<ServersPolicy> servers,
            Schedulers schedulers,
            boolean gpus,
            EventOrder events,
            Workload workload,
            List<Supplier<JobLog>> logs,
            long totalJobs,
            Optional<GangSetup> gangSetup) {
        this.orders = orders;
        this.backfills = backfills;
        this.servers = servers;
        this.schedulers = schedulers;
        this.gpus = gpus;
        this.events = events;
        this.workload = workload;
        this.logs = logs;
        this.totalJobs = totalJobs;
        this.gangSetup = gangSetup;
    }

    /** Validates the options, then reads the trace. */
    static QueueSimulation of(
            TraceFile trace,
            List<String> policies,
            Schedulers schedulers,
            QueueOptions options,
            int nodeProcessors,
            Optional<GangSetup> gangSetup) {
        List<QueueOrder> orders = orders(policies.isEmpty() ? ORDER_DEFAULT : policies);
        List<Backfill> backfills = EnumOption.all("--backfill", options.backfill(), Backfill.values(), Backfill::label);
        EventOrder events = events(options);
        List<Long> jitterSeeds = options.jitterSeeds();
        Workload workload = QueueTraces.read(trace, options, gangSetup);
        boolean gpus = !trace.form().equals(TraceFile.SWF);
        Optional<ServersPolicy> servers = ServersPolicy.isAmong(policies)
                ? Optional.of(ServersPolicy.of(workload, gpus, nodeProcessors, gangSetup))
                : Optional.empty();
        JobLog log = options.oracle() ? workload.log().withExactRequests() : workload.log();
        List<Supplier<JobLog>> logs = new ArrayList<>();
        long jobs = 0;
        for (JobLog part : options.sequences() ? sequences(log) : List.of(log)) {
            if (jitterSeeds.isEmpty()) {
                logs.add(() -> part);
            }
            jitterSeeds.forEach(seed -> logs.add(() -> part.perturbed(seed, JITTER_SECONDS_MAX)));
            jobs += (long) part.size() * Math.max(1, jitterSeeds.size());
        }
        return new QueueSimulation(
                orders,
                backfills,
                servers,
                schedulers,
                gpus,
                events,
                workload,
                logs,
                jobs
                        * ((long) orders.size() * backfills.size()
                                + (servers.isPresent() ? 1 : 0)
                                + schedulers.commands().size()),
                gangSetup);
    }

    /** Returns those of the policies that run in the simple model. */
    private static List<QueueOrder> orders(List<String> policies) {
        return EnumOption.all("--policy", policies, QueueOrder.values(), QueueOrder::label, ServersPolicy.NAME);
    }

    private static EventOrder events(QueueOptions options) {
        if (options.events().isEmpty()) {
            return options.sequences() ? EventOrder.ONE_BY_ONE : EventOrder.TOGETHER;
        }
        return EnumOption.of("--events", options.events(), EventOrder.values(), EventOrder::label);
    }

    private static List<JobLog> sequences(JobLog log) {
        if (log.size() < Sequences.jobsNeeded()) {
            throw CliException.usage(Names.message(
                    "--sequences", log.size() + " jobs in the log", "at least " + Sequences.jobsNeeded()));
        }
        return Sequences.of(log);
    }

    /** Returns the number of job completions to simulate. */
    long totalJobs() {
        return totalJobs;
    }

    /** Returns the caveats to print with the results. */
    List<String> notes(List<QueueRow> rows) {
        List<String> notes = new ArrayList<>(workload.assumptions());
        gangSetup.ifPresent(nodes -> notes.addAll(nodes.assumptions()));
        if (!orders.isEmpty()) {
            notes.add(String.join(", ", orders.stream().map(QueueOrder::label).toList())
                    + ": a simple model that reserves by counting " + (gpus ? "GPUs" : "processors")
                    + ", not the servers' scheduler");
        }
        servers.ifPresent(policy -> notes.add(policy.note()));
        if (workload.dropped() > 0) {
            notes.add(workload.dropped() + " jobs of the trace cannot be replayed on this machine and are left out");
        }
        if (rows.stream().anyMatch(row -> row.outcome().preemptions() > 0)) {
            notes.add("a preempted job keeps its work, and loses " + schedulers.restartSeconds()
                    + " s when it starts again, which counts as waiting; see --restart-time");
        }
        if (logs.size() > 1) {
            notes.add("each figure is the mean of " + logs.size() + " replays, the longest wait the longest of all");
        }
        return notes;
    }

    /** Runs every combination of queue order and backfill policy, then the servers' scheduler, and then the user's schedulers. */
    List<QueueRow> run(Progress progress) {
        List<QueueRow> rows = new ArrayList<>();
        for (QueueOrder order : orders) {
            for (Backfill backfill : backfills) {
                ReplaySetting setting = new ReplaySetting(order, backfill, events, workload.processors());
                rows.add(row(backfill.label(), "simple", log -> run(setting, log, progress)));
            }
        }
        servers.ifPresent(policy -> rows.add(row(Backfill.EASY.label(), "servers", log -> run(policy, log, progress))));
        schedulers.commands().forEach(command -> rows.add(row("", "external", log -> run(command, log, progress))));
        return rows;
    }

    private QueueRow row(String backfill, String model, Function<JobLog, Run> replay) {
        Run first = replay.apply(logs.get(0).get());
        List<QueueOutcome> outcomes = new ArrayList<>(List.of(first.replayed.outcome()));
        List<GangOutcome> gangs = new ArrayList<>(first.gangs.stream().toList());
        for (Supplier<JobLog> log : logs.subList(1, logs.size())) {
            Run run = replay.apply(log.get());
            outcomes.add(run.replayed.outcome());
            run.gangs.ifPresent(gangs::add);
        }
        return new QueueRow(
                first.policy,
                backfill,
                model,
                QueueOutcome.mean(outcomes),
                workload.dropped(),
                gangs.isEmpty() ? Optional.empty() : Optional.of(GangOutcome.mean(gangs)),
                first.replayed);
    }

    private Run run(ReplaySetting setting, JobLog log, Progress progress) {
        if (gangSetup.isEmpty()) {
            return new Run(setting.order().label(), new BatchReplay(setting, log, progress).play(), Optional.empty());
        }
        NodeMachine machine =
                new NodeMachine(gangSetup.get().cluster(), gangSetup.get().form(), setting.predictsEnds());
        Replayed replayed = new BatchReplay(setting, machine, log, progress).play();
        return new Run(setting.order().label(), replayed, Optional.of(machine.outcome()));
    }

    private static Run run(ServersPolicy policy, JobLog log, Progress progress) {
        SchedulerReplay replay = policy.replay().apply(log);
        Replayed replayed = replay.play(progress);
        return new Run(ServersPolicy.NAME, replayed, replay.outcome());
    }

    private Run run(String command, JobLog log, Progress progress) {
        try (ExternalDispatcher scheduler = gangSetup
                .map(nodes ->
                        ExternalDispatcher.onNodes(command, nodes.cluster(), nodes.form(), schedulers.restartSeconds()))
                .orElseGet(() -> ExternalDispatcher.counted(
                        command, workload.processors(), gpus, schedulers.restartSeconds()))) {
            scheduler.supply(schedulers.telemetry());
            Replayed replayed = new BatchReplay(events, scheduler, log, progress).play();
            return new Run(scheduler.name(), replayed, scheduler.outcome());
        }
    }

    @SuppressWarnings("OptionalUsedAsFieldOrParameterType")
    private record Run(String policy, Replayed replayed, Optional<GangOutcome> gangs) {}
}
