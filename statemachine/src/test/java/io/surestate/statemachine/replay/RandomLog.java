package io.surestate.statemachine.replay;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Hello;
import io.surestate.api.v1.PrologResult;
import io.surestate.api.v1.TaskReport;
import io.surestate.api.v1.TaskState;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.LogEntry;
import io.surestate.statemachine.CommittedEntry;
import io.surestate.statemachine.fixture.Commands;
import io.surestate.statemachine.job.TaskReports;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;

/** Makes the log of a small cluster in which everything that can happen to a job happens at random. Single use. */
final class RandomLog {
    private static final int NODES = 4;
    private static final long LONGER_THAN_A_LEASE_MILLIS = 23_000;

    private final Random random;
    private final Replica replica;
    private final List<CommittedEntry> entries = new ArrayList<>();
    private final int level;
    private long timeMillis = 1_000_000;

    private RandomLog(Replica replica, int level, long seed) {
        this.replica = replica;
        this.level = level;
        this.random = new Random(new SplittableRandom(seed).nextLong());
    }

    static List<CommittedEntry> of(int level, long seed, int length) {
        try (Replica replica = new Replica()) {
            RandomLog log = new RandomLog(replica, level, seed);
            log.begin();
            while (log.entries.size() < length) {
                log.next().ifPresent(log::append);
            }
            return log.entries;
        }
    }

    private void begin() {
        Envelope.Builder init = Commands.init().toBuilder();
        init.getInitClusterBuilder().setFeatureLevel(level);
        append(init.build());
        for (int node = 0; node < NODES; node++) {
            append(register("n" + node));
        }
        append(RandomResources.region("west"));
        append(RandomResources.region(RandomResources.PEER));
    }

    private void append(Envelope command) {
        LogEntry.Builder entry = LogEntry.newBuilder()
                .setFeatureLevel(level)
                .setTerm(1)
                .setTimeMillis(timeMillis)
                .addCommands(command);
        entries.add(CommittedEntry.of(1, entries.size() + 1L, entry.build()));
        replica.apply(entries.get(entries.size() - 1));
    }

    private Optional<Envelope> next() {
        ClusterState state = replica.state();
        timeMillis += random.nextInt(4) == 0 ? 2_000 : 0;
        RandomJobs jobs = new RandomJobs(random, state, timeMillis);
        return switch (random.nextInt(20)) {
            case 0, 1 -> jobs.submit();
            case 2, 3, 4, 5, 6 -> jobs.plan();
            case 7, 8, 9, 10 -> jobs.change();
            case 11 -> random.nextBoolean() ? changeNode(state) : Optional.empty();
            case 12 -> new RandomResources(random, state).next();
            default -> report(state);
        };
    }

    private Envelope register(String node) {
        Hello.Builder hello = Commands.hello(node);
        hello.getSpecBuilder().setAttachesPools(true);
        return Commands.register(hello);
    }

    private Optional<Envelope> changeNode(ClusterState state) {
        NodeEntry node = state.node("n" + random.nextInt(NODES)).orElseThrow();
        String name = node.node().getName();
        long epoch = node.node().getStatus().getEpoch();
        if (!node.ready()) {
            return Optional.of(register(name));
        }
        if (!node.schedulable()) {
            return Optional.of(Commands.uncordon(name, true));
        }
        if (random.nextInt(3) != 0) {
            return Optional.empty();
        }
        append(Commands.suspect(name, epoch));
        timeMillis += LONGER_THAN_A_LEASE_MILLIS;
        append(Commands.lose(name, epoch));
        return Optional.of(register(name));
    }

    private Optional<Envelope> report(ClusterState state) {
        List<Allocation> running = state.nodes().stream()
                .flatMap(node -> node.allocations().stream())
                .filter(TaskReports::mayRun)
                .toList();
        if (running.isEmpty()) {
            return Optional.empty();
        }
        Allocation allocation = running.get(random.nextInt(running.size()));
        TaskReport.Builder report = TaskReport.newBuilder()
                .setAllocationId(allocation.getId())
                .setEpoch(allocation.getEpoch())
                .setState(TaskState.TASK_STATE_RUNNING);
        switch (random.nextInt(20)) {
            case 0, 1, 2 -> report.setState(TaskState.TASK_STATE_SUCCEEDED);
            case 3, 4, 5, 6 -> report.setState(TaskState.TASK_STATE_FAILED).setExitCode(1 + random.nextInt(5));
            case 7 -> report.setState(TaskState.TASK_STATE_FAILED).setSignal(9).setDenied(random.nextInt(4) == 0);
            case 8 -> report.setState(TaskState.TASK_STATE_LOST).setReason("its agent lost it");
            case 9, 10 -> report.setExitState(TaskState.TASK_STATE_SUCCEEDED);
            case 11 -> report.setExitState(TaskState.TASK_STATE_FAILED).setExitCode(1);
            case 12 -> {
                if (random.nextInt(3) == 0) {
                    report.setState(TaskState.TASK_STATE_LOST).setProlog(PrologResult.PROLOG_RESULT_FAILED);
                }
            }
            default -> report.setCheckpointStep(entries.size());
        }
        long epoch = state.node(allocation.getNode())
                .orElseThrow()
                .node()
                .getStatus()
                .getEpoch();
        return Optional.of(Commands.report(allocation.getNode(), epoch, entries.size(), List.of(report.build())));
    }
}
