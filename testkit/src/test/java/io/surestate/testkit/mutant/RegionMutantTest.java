package io.surestate.testkit.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The simulation of regions finds each defect that would run a job twice. */
@Tag("regions")
@Tag("safety")
class RegionMutantTest {
    private static final int SEEDS_MAX = 2_000;
    private static final String IMPORTS = "io.surestate.statemachine.region.ImportJobsHandler";

    static Stream<Mutant> mutants() {
        return Stream.of(
                mutant(
                        "a timeout reroutes",
                        new Edit(
                                "server",
                                "io.surestate.server.subsystem.region.PeerSync",
                                "urgent |= !open.isEmpty();",
                                """
                        ReportDispatches.Builder back = ReportDispatches.newBuilder();
                        open.forEach(job -> back.addEntriesBuilder().setJobUid(job.getUid()).getReportBuilder()
                                .setDispatchId(job.getStatus().getRouting().getDispatchId()).setStateValue(2));
                        at.propose(Envelope.newBuilder().setReportDispatches(back));""")),
                mutant(
                        "a late request is applied",
                        new Edit(
                                "statemachine",
                                IMPORTS,
                                "RegionTable.isStale(txn.state(), origin, command.getOriginRevision())",
                                "origin.isEmpty()")),
                mutant(
                        "a job that has started is withdrawn",
                        new Edit("statemachine", IMPORTS, " && JobGates.hasNeverStarted(job)", "")),
                mutant(
                        "a restored region trusts its records",
                        new Edit(
                                "statemachine",
                                IMPORTS,
                                "dispatch.getHistoryId().equals(txn.state().meta().getHistoryId())",
                                "true")));
    }

    private static Mutant mutant(String name, Edit edit) {
        return new Mutant(name, RegionTrial.class, 0, List.of(edit));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void isFound(Mutant mutant) throws ReflectiveOperationException {
        Trial trial = mutant.load();

        assertThat(LongStream.rangeClosed(1, SEEDS_MAX)
                        .mapToObj(trial::run)
                        .anyMatch(found -> found.contains("and again in")))
                .isTrue();
    }
}
