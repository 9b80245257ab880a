package io.surestate.server.subsystem.stall;

import io.surestate.api.Words;
import io.surestate.api.limits.StallLimits;
import io.surestate.api.v1.ProcessState;
import io.surestate.api.v1.RankState;
import io.surestate.api.v1.SuspectRank;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What sets some ranks of a stalled job apart. Pure.
 *
 * @param suspects none if nothing does
 */
record Diagnosis(List<SuspectRank> suspects, String text) {
    private static final int NAMED_MAX = 4;

    /** A rank, and what its node saw of it. */
    record Observed(SuspectRank rank, RankState state) {}

    /** Ranks that have exited are the suspects if nothing stronger is found and they are at most half. They are always named. */
    static Diagnosis of(List<Observed> ranks) {
        List<Observed> exited = select(ranks, state -> state.getState() == ProcessState.PROCESS_STATE_EXITED);
        List<Observed> living = select(ranks, state -> state.getState() != ProcessState.PROCESS_STATE_EXITED);
        if (living.isEmpty()) {
            return new Diagnosis(List.of(), "no rank could be inspected");
        }
        Optional<Diagnosis> strong = byStrongEvidence(living);
        if (strong.isEmpty() && !exited.isEmpty() && exited.size() <= living.size()) {
            return blame(ranks, exited, exited.size()).orElseThrow();
        }
        Diagnosis found = strong.or(() -> byWeakEvidence(living))
                .orElseGet(() -> new Diagnosis(List.of(), unexplained(living, exited.isEmpty())));
        return exited.isEmpty() ? found : new Diagnosis(found.suspects(), found.text() + "; " + name(exited));
    }

    /** The first rule that splits the ranks decides. */
    private static Optional<Diagnosis> byStrongEvidence(List<Observed> ranks) {
        List<Observed> withStack = select(ranks, state -> state.getStackHash() != 0);
        return inState(ranks, ProcessState.PROCESS_STATE_STOPPED, ranks.size() - 1)
                .or(() -> inState(ranks, ProcessState.PROCESS_STATE_UNINTERRUPTIBLE, ranks.size() - 1))
                .or(() -> blame(ranks, select(withStack, state -> !state.getInCollective()), withStack.size() / 2));
    }

    private static Optional<Diagnosis> byWeakEvidence(List<Observed> ranks) {
        List<Observed> withStack = select(ranks, state -> state.getStackHash() != 0);
        return blame(ranks, outsideMajority(withStack), withStack.size())
                .or(() -> inState(ranks, ProcessState.PROCESS_STATE_RUNNING, ranks.size() / 2))
                .or(() -> inState(ranks, ProcessState.PROCESS_STATE_SLEEPING, (ranks.size() - 1) / 2));
    }

    private static List<Observed> select(List<Observed> ranks, Predicate<RankState> test) {
        return ranks.stream().filter(rank -> test.test(rank.state())).toList();
    }

    private static Optional<Diagnosis> inState(List<Observed> ranks, ProcessState wanted, int most) {
        return blame(ranks, select(ranks, state -> state.getState() == wanted), most);
    }

    /** None unless more than half have the same stack. */
    private static List<Observed> outsideMajority(List<Observed> ranks) {
        List<Observed> largest = largestGroup(ranks, RankState::getStackHash);
        return largest.size() * 2 > ranks.size()
                ? select(
                        ranks,
                        state -> state.getStackHash() != largest.get(0).state().getStackHash())
                : List.of();
    }

    private static List<Observed> largestGroup(List<Observed> ranks, Function<RankState, ?> key) {
        return ranks.stream()
                .collect(
                        Collectors.groupingBy(rank -> key.apply(rank.state()), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .max(Comparator.comparingInt(List::size))
                .orElse(List.of());
    }

    private static Optional<Diagnosis> blame(List<Observed> ranks, List<Observed> odd, int most) {
        if (odd.isEmpty() || odd.size() > most) {
            return Optional.empty();
        }
        Set<Observed> oddOnes = Set.copyOf(odd);
        List<Observed> usual = largestGroup(
                ranks.stream().filter(rank -> !oddOnes.contains(rank)).toList(), Diagnosis::describe);
        return Optional.of(new Diagnosis(
                odd.stream().limit(StallLimits.SUSPECTS_MAX).map(Observed::rank).toList(),
                name(odd) + "; " + Words.counted(usual.size(), "other rank") + ": "
                        + describe(usual.get(0).state())));
    }

    private static String name(List<Observed> ranks) {
        return ranks.stream().limit(NAMED_MAX).map(Diagnosis::name).collect(Collectors.joining(", "))
                + (ranks.size() > NAMED_MAX ? ", and " + (ranks.size() - NAMED_MAX) + " more differ" : "");
    }

    private static String name(Observed one) {
        String node = one.rank().getNode();
        return "rank " + one.rank().getRank() + (node.isEmpty() ? "" : " on node " + node)
                + (one.state().getState() == ProcessState.PROCESS_STATE_EXITED
                        ? " has exited"
                        : " is " + describe(one.state()));
    }

    /** @param whole whether these are all ranks of the job */
    private static String unexplained(List<Observed> ranks, boolean whole) {
        List<Observed> usual = largestGroup(ranks, Diagnosis::describe);
        String what = describe(usual.get(0).state());
        if (usual.size() < ranks.size()) {
            return "no rank stands out; " + usual.size() + " of " + ranks.size() + ": " + what;
        }
        if (ranks.size() == 1) {
            return whole ? "its only rank is " + what : name(ranks);
        }
        return "all " + ranks.size() + (whole ? "" : " remaining") + " ranks are alike: " + what;
    }

    private static String describe(RankState rank) {
        String state = switch (rank.getState()) {
            case PROCESS_STATE_STOPPED -> "stopped by a signal";
            case PROCESS_STATE_UNINTERRUPTIBLE -> "in uninterruptible sleep";
            case PROCESS_STATE_RUNNING -> "running";
            default -> "sleeping";
        };
        return (rank.getInCollective() ? "waiting in a collective" : state)
                + (rank.getFrame().isEmpty() ? "" : " at " + rank.getFrame());
    }
}
