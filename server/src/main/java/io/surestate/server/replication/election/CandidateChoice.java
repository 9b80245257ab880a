package io.surestate.server.replication.election;

import io.surestate.server.replication.log.Elections.LastEntry;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/** Picks the one follower that starts an early election, so that the vote is neither split nor lost. Pure. */
final class CandidateChoice {
    private CandidateChoice() {}

    /**
     * The follower with the newest log, then the lowest id; empty without a majority.
     *
     * @param disconnected by id, the followers that cannot reconnect to the leader
     */
    static Optional<String> among(Map<String, LastEntry> disconnected, int voters) {
        if (disconnected.size() <= voters / 2) {
            return Optional.empty();
        }
        return disconnected.entrySet().stream()
                .max(Map.Entry.<String, LastEntry>comparingByValue(LastEntry.ORDER)
                        .thenComparing(Map.Entry.comparingByKey(Comparator.reverseOrder())))
                .map(Map.Entry::getKey);
    }
}
