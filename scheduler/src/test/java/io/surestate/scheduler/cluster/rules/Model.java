package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.NicShare;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The cluster at one moment, in the checker's own terms. */
final class Model {
    final ClusterState state;
    final long now;
    final List<Host> hosts;
    final List<Gang> gangs;
    final Policy policy;
    final History history;
    final List<BackfillReservation> reservations;
    /** These nodes are ready and not cordoned. */
    final int inService;

    private final Driver driver;
    private @Nullable Coverage coverage;

    private Model(Driver driver, List<Gang> gangs) {
        this.driver = driver;
        this.state = driver.state();
        this.now = driver.now();
        this.hosts = driver.hosts;
        this.history = driver.history;
        this.reservations = driver.reservations();
        this.policy = new Policy(state);
        this.gangs = gangs;
        int usable = 0;
        for (NodeEntry node : state.nodes()) {
            if (node.ready() && !node.node().getStatus().hasCordon()) {
                usable |= 1 << Host.number(node.node().getName());
            }
        }
        this.inService = usable;
    }

    static Model of(Driver driver) {
        List<Gang> gangs = new ArrayList<>();
        for (JobEntry entry : driver.state().jobs()) {
            if (!entry.job().getStatus().hasArray()) {
                List<Held> held = new ArrayList<>();
                for (Allocation one : History.allocations(driver.state(), entry)) {
                    Slot slot = new Slot(
                            entry.group(one.getTask().getGroup()).orElseThrow(),
                            one.getTask().getIndex());
                    held.add(new Held(
                            one.getId(),
                            slot,
                            driver.hosts.get(Host.number(one.getNode())),
                            driver.history.place(entry.job().getUid(), slot)));
                }
                gangs.add(gang(entry, held, entry.job().getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING));
            }
        }
        return new Model(driver, gangs);
    }

    private static Gang gang(JobEntry entry, List<Held> held, boolean running) {
        held.sort(Comparator.comparingInt(one -> one.slot().index()));
        return new Gang(entry, held, running);
    }

    /** Returns what a gang of a plan leaves to the next one. */
    Model after(Step step) {
        Set<String> gone = Victim.ids(step.victims());
        step.givenUp().forEach(held -> gone.add(held.id()));
        List<Gang> next = new ArrayList<>();
        for (Gang gang : gangs) {
            List<Held> held = new ArrayList<>(gang.held());
            held.removeIf(one -> gone.contains(one.id()));
            boolean running = gang.running() && !held.isEmpty();
            if (step.taker()
                    .filter(taker -> taker.gang().uid().equals(gang.uid()))
                    .isPresent()) {
                held.addAll(step.placed());
            }
            next.add(gang(gang.entry(), held, running));
        }
        return new Model(driver, next);
    }

    Driver.Mode mode() {
        return driver.mode;
    }

    Optional<Gang> gang(String uid) {
        return gangs.stream().filter(gang -> gang.uid().equals(uid)).findFirst();
    }

    int nodes(Predicate<Host> selected) {
        return hosts.stream().filter(selected).mapToInt(Host::bit).sum();
    }

    /** Returns the nodes that the start of a rigid gang prefers for its data sets. They do not include those on which it has failed. */
    int nodesWithData(Taker taker) {
        Gang gang = taker.gang();
        return taker.kind() == Taker.Kind.START
                        && gang.isRigid()
                        && gang.spec().getGroupsList().stream().anyMatch(group -> group.getDataSetsCount() > 0)
                ? nodes(host -> host.equipment().hasData()) & ~gang.failedNodes()
                : 0;
    }

    boolean hasSameRoom(TaskGroup one, TaskGroup other) {
        return hosts.stream().allMatch(host -> host.hasRoomFor(one) == host.hasRoomFor(other));
    }

    /** Returns what the jobs of earlier plans have requested of a node's bandwidth. */
    int claimedGigabits(Host host) {
        return (int) (allocations(host)
                        .flatMap(one -> one.getClaim().getNicsList().stream())
                        .mapToLong(NicShare::getBitsPerSecond)
                        .sum()
                / Host.GIGABIT);
    }

    /** Returns the allocations that the state has on a node, also those that are stopping. */
    Stream<Allocation> allocations(Host host) {
        return state.node(host.name()).orElseThrow().allocations().stream();
    }

    List<Gang> waiting() {
        return gangs.stream().filter(gang -> gang.isWaiting(now)).toList();
    }

    Coverage coverage() {
        if (coverage == null) {
            coverage = new Coverage(policy, gangs);
        }
        return coverage;
    }

    /** Returns the deepest level at which a job may reclaim. For a running gang, that is the level of its minimum size. */
    int reclaimingLevel(Gang gang) {
        return Math.min(
                policy.deepestLevel(gang),
                gang.running() ? coverage().level(gang, Coverage.minimum(gang)) : Integer.MAX_VALUE);
    }

    /** Returns the run time that the queue predicts, which is an input to the rules of backfill. */
    long predicted(Gang gang) {
        return driver.queue().predict(gang.job()).orElse(gang.limit());
    }

    /** Sums what these jobs hold, without the allocations that are gone. */
    Amounts usage(Predicate<Gang> counts, Set<String> gone) {
        Amounts sum = Amounts.ZERO;
        for (Gang gang : gangs) {
            if (!gang.held().isEmpty() && counts.test(gang)) {
                for (Held held : gang.held()) {
                    sum = gone.contains(held.id()) ? sum : sum.plus(held.amounts());
                }
            }
        }
        return sum;
    }

    long newestPlace() {
        return gangs.stream()
                .flatMap(gang -> gang.held().stream())
                .mapToLong(Held::place)
                .reduce(history.lastPlace(), Math::max);
    }
}
