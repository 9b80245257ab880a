package io.surestate.server.replication.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.StateDigest;
import io.surestate.server.replication.log.Voter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DivergenceMonitorTest {
    private final Map<String, String> digests = new HashMap<>();
    private final List<String> notified = new ArrayList<>();
    private final List<DivergedException> stops = new ArrayList<>();
    private List<Voter> voters = List.of();

    private final DivergenceMonitor monitor = new DivergenceMonitor(
            () -> Optional.of(digest("s0", "a")),
            () -> voters,
            new DivergenceMonitor.Replicas() {
                @Override
                public CompletableFuture<StateDigest> digest(Voter server, long revision) {
                    String digest = digests.get(server.id());
                    return digest.equals("-")
                            ? CompletableFuture.failedFuture(new IllegalStateException("down"))
                            : CompletableFuture.completedFuture(DivergenceMonitorTest.digest(server.id(), digest));
                }

                @Override
                public CompletableFuture<?> reportDivergence(Voter server) {
                    notified.add(server.id());
                    return CompletableFuture.failedFuture(new IllegalStateException("an older server"));
                }
            },
            stops::add);

    private static StateDigest digest(String server, String digest) {
        return StateDigest.newBuilder()
                .setServerId(server)
                .setRevision(7)
                .setDigest(digest)
                .build();
    }

    /** One character for each server, this one first; a hyphen does not answer. */
    private void cluster(String states) {
        voters = IntStream.range(0, states.length())
                .mapToObj(i -> new Voter("s" + i, "h:1", "h:2"))
                .toList();
        IntStream.range(0, states.length()).forEach(i -> digests.put("s" + i, states.substring(i, i + 1)));
    }

    private void compare() {
        IntStream.range(0, DivergenceMonitor.POLLS_PER_COMPARISON).forEach(poll -> monitor.poll(1));
    }

    @ParameterizedTest
    @CsvSource({
        "a,false,true,0",
        "aaa,false,true,0",
        "aab,false,true,1",
        "abb,true,false,2",
        "ab-,false,false,1",
        "abc,false,false,2",
        "ab,false,false,1",
        "a--,false,false,0",
        "abb--,false,false,2",
        "aabbb,true,false,3",
        "aaabb,false,true,2"
    })
    void stopsOnlyAgainstAMajorityThatAgrees(String states, boolean stopped, boolean verified, int mismatches) {
        cluster(states);

        compare();

        assertThat(stops).hasSize(stopped ? 1 : 0);
        assertThat(notified.isEmpty()).isNotEqualTo(stopped);
        assertThat(monitor.verifiedMillis() > 0).isEqualTo(verified);
        assertThat(monitor.mismatches().values()).filteredOn(differs -> differs).hasSize(mismatches);
    }

    @Test
    void asksAgainAServerThatLags() {
        cluster("ab-");
        monitor.poll(1);

        cluster("abb");
        monitor.poll(1);

        assertThat(stops)
                .singleElement()
                .extracting(Throwable::getMessage)
                .asString()
                .contains("revision 7", "s1 and s2");
    }

    @Test
    void aReportLastsUntilThatServerAgreesAgainOrIsRemoved() {
        cluster("aaa");
        monitor.poll(1);
        cluster("a--");
        List.of("s1", "s2", "stranger").forEach(monitor::reported);
        compare();
        assertThat(monitor.mismatches()).isEqualTo(Map.of("s1", true, "s2", true));

        cluster("aa");
        compare();
        assertThat(monitor.mismatches()).isEqualTo(Map.of("s1", false));
    }
}
