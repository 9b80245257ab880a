package io.surestate.server.replication.divergence;

import io.surestate.api.v1.StateDigest;
import io.surestate.server.replication.log.Voter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;

/** The digests of the voters at one revision, as they arrive. Thread-safe. */
final class Comparison {
    private final StateDigest own;
    private final int majority;
    private final List<Voter> others;
    private final Map<String, String> answers = new ConcurrentSkipListMap<>();

    /** @param voters with this server, whose id {@code own} has */
    Comparison(StateDigest own, List<Voter> voters) {
        this.own = own;
        this.majority = voters.size() / 2 + 1;
        this.others = voters.stream()
                .filter(voter -> !voter.id().equals(own.getServerId()))
                .toList();
    }

    long revision() {
        return own.getRevision();
    }

    List<Voter> unanswered() {
        return others.stream().filter(voter -> !answers.containsKey(voter.id())).toList();
    }

    /** Ignores an answer of another server than the one that was asked, or for another revision. */
    void answer(Voter asked, StateDigest digest) {
        if (digest.getServerId().equals(asked.id()) && digest.getRevision() == own.getRevision()) {
            answers.put(asked.id(), digest.getDigest());
        }
    }

    /** Whether the server's state differs from this one's; empty until it has answered. */
    Optional<Boolean> differs(Voter server) {
        return Optional.ofNullable(answers.get(server.id())).map(digest -> !digest.equals(own.getDigest()));
    }

    /** Whether a majority, this server included, has its state. */
    boolean isVerified() {
        return 1 + holders(own.getDigest()).size() >= majority;
    }

    /** Present only if a majority agrees on another state. Fewer cannot tell which side is wrong. */
    Optional<String> divergence() {
        return answers.values().stream()
                .filter(digest ->
                        !digest.equals(own.getDigest()) && holders(digest).size() >= majority)
                .findFirst()
                .map(digest -> "at revision " + own.getRevision() + " its state had the digest " + own.getDigest()
                        + ", but that of " + String.join(" and ", holders(digest)) + " had " + digest);
    }

    private List<String> holders(String digest) {
        return answers.keySet().stream()
                .filter(server -> digest.equals(answers.get(server)))
                .toList();
    }
}
