package io.surestate.statemachine.state;

import io.surestate.api.v1.Allocation;
import io.surestate.statemachine.state.value.JobState;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Knows the IMEX channels that a job's tasks and spares use or have kept, and that those which join it must use too. Immutable. */
public final class JobChannels {
    private final ClusterState state;
    private final String uid;
    /** This has the channels by the domain for which they were chosen. */
    private final Map<String, Integer> byDomain = new TreeMap<>();

    private final Map<String, Integer> byScope = new TreeMap<>();

    private JobChannels(ClusterState state, String uid, List<Allocation> own) {
        this.state = state;
        this.uid = uid;
        if (!ImexChannels.countsByCluster(state)) {
            own.forEach(one -> byDomain.putIfAbsent(
                    one.hasImexChannel() ? one.getImexChannel().getDomain() : ImexChannels.presentDomain(state, one),
                    number(one)));
            return;
        }
        // After a node has joined another cluster UUID, the channel that was chosen there goes first.
        own.stream().filter(Allocation::hasImexChannel).forEach(one -> {
            byDomain.putIfAbsent(one.getImexChannel().getDomain(), number(one));
            add(one.getImexChannel().getDomain(), one);
        });
        own.stream()
                .filter(one -> !one.getImexChannel().getMovedTo().isEmpty())
                .forEach(one -> add(one.getImexChannel().getMovedTo(), one));
        own.stream()
                .filter(one -> !one.hasImexChannel())
                .forEach(one -> add(ImexChannels.presentDomain(state, one), one));
    }

    /** Returns the channels of a job that has no tasks to join. */
    public static JobChannels none(ClusterState state) {
        return new JobChannels(state, "", List.of());
    }

    public static JobChannels of(ClusterState state, JobEntry entry) {
        String uid = entry.job().getUid();
        Stream<Allocation> tasks = Stream.concat(
                entry.state() == JobState.NOMINATED_IN_PLACE ? state.nominatedFor(uid).stream() : Stream.empty(),
                entry.tasks().stream()
                        .flatMap(task -> state.allocation(task.getNode(), task.getAllocationId()).stream()));
        return new JobChannels(
                state,
                uid,
                Stream.concat(tasks, state.sparesOf(uid).stream())
                        .filter(allocation -> allocation.getClaim().getDevicesCount() > 0)
                        .toList());
    }

    private void add(String domain, Allocation allocation) {
        byScope.putIfAbsent(ImexChannels.scope(state, domain), number(allocation));
    }

    private static int number(Allocation allocation) {
        return allocation.getImexChannel().getNumber();
    }

    /** Returns the channel that a further task in this domain must use, if the job has one there. */
    public OptionalInt in(String domain) {
        Integer number = byDomain.getOrDefault(domain, byScope.get(ImexChannels.scope(state, domain)));
        return number == null ? OptionalInt.empty() : OptionalInt.of(number);
    }

    /**
     * Returns an allocation that keeps the job from taking its channel into this domain. Two jobs can have one channel in different cliques if
     * they got it while channels were counted by domain, and for a moment after a node has joined another cluster UUID.
     */
    public Optional<Allocation> rivalIn(String domain) {
        int number = in(domain).orElse(ImexChannels.SHARED);
        return number == ImexChannels.SHARED || byDomain.containsKey(domain)
                ? Optional.empty()
                : ImexChannels.rival(state, uid, domain, number);
    }

    /** Returns whether the job has no channel but the shared one. */
    public boolean areAllShared() {
        return byDomain.values().stream().allMatch(number -> number == ImexChannels.SHARED);
    }
}
