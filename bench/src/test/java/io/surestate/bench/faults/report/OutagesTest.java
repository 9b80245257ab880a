package io.surestate.bench.faults.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.surestate.bench.faults.history.Event;
import io.surestate.bench.faults.history.Event.Answer;
import io.surestate.bench.faults.history.Event.Fault;
import io.surestate.bench.faults.history.Event.Harm;
import io.surestate.bench.faults.history.Event.Operation;
import io.surestate.bench.faults.history.Event.Write;
import io.surestate.bench.faults.history.History;
import io.surestate.bench.faults.inject.FaultKind;
import io.surestate.bench.faults.inject.FaultKinds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OutagesTest {
    /** A fault from 1 s to 21 s. One client is served throughout; the other waits from 0.9 s on. */
    private static History history(String kind, long gapMillis, String evidence) {
        List<Event> events =
                new ArrayList<>(List.of(new Fault(kind, "s1", Harm.NONE, 1_000, 20_000, 21_000, true, evidence)));
        for (long time = 0; time < 30_000; time += 100) {
            events.add(write("served", time, 1));
            // A refusal that never reached the log is no service.
            events.add(write("waiting", time, time <= 900 || time >= 900 + gapMillis ? 1 : 0));
        }
        events.add(write("waiting", 90_000, 1));
        return new History(events);
    }

    private static Write write(String client, long time, long revision) {
        return new Write(client, Operation.SUBMIT, "job", "", time, time, new Answer(revision, "", ""));
    }

    @Test
    void anOutageIsTheLongestGapOfTheWorstClientDuringAFaultThatTookEffect() {
        Outages outages = new Outages(List.of(
                history("kill", 11_000, "seen"),
                history("kill", 2_000, "seen"),
                history("kill", 3_000, "seen"),
                history("kill", 15_000, "")));

        assertThat(outages.count("kill")).isEqualTo(3);
        assertThat(outages.medianSeconds("kill")).isEqualTo(3);
        assertThat(outages.longestSeconds("kill")).isEqualTo(11);
        assertThat(outages.countOver("kill", Duration.ofSeconds(10))).isOne();
    }

    @Test
    void downtimeIsFailoversAndSecondFailures() {
        Outages outages =
                new Outages(List.of(history("kill-leader", 5_000, "seen"), history("kill-follower", 1_000, "seen")));
        // Each server is down for a thousandth of the year.
        Availability.Cause crash = new Availability.Cause("crash", 10, 0.8766, List.of("kill"));
        Availability availability = new Availability(outages, List.of(crash));

        assertThat(availability.isMeasured()).isTrue();
        assertThat(availability.failoverSeconds(crash)).isEqualTo(70);
        assertThat(availability.noQuorumSeconds()).isCloseTo(94.6, within(0.1));
        assertThat(availability.percent()).isCloseTo(99.99948, within(0.00001));
        assertThat(new Availability(outages, Availability.CAUSES).isMeasured()).isFalse();
    }

    @Test
    void everyCauseNamesKindsThatExist() {
        assertThat(FaultKinds.ALL.stream().map(FaultKind::name))
                .doesNotHaveDuplicates()
                .containsAll(Availability.CAUSES.stream()
                        .flatMap(cause -> cause.kinds().stream())
                        .flatMap(kind -> Stream.of(kind + "-leader", kind + "-follower"))
                        .toList());
    }
}
