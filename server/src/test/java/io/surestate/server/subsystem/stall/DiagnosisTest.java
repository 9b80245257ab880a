package io.surestate.server.subsystem.stall;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.RankState;
import io.surestate.api.v1.SuspectRank;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiagnosisTest {
    /** A rank is the first letter of its state (T = stopped, D = uninterruptible, X = exited), then perhaps a stack; a capital one is a collective. */
    private static Diagnosis of(String ranks) {
        List<Diagnosis.Observed> observed = new ArrayList<>();
        for (String rank : ranks.split(" ", -1)) {
            RankState.Builder state = RankState.newBuilder().setStateValue("?RSDTX".indexOf(rank.charAt(0)));
            if (rank.length() > 1) {
                state.setStackHash(rank.charAt(1))
                        .setFrame(rank.substring(1))
                        .setInCollective(Character.isUpperCase(rank.charAt(1)));
            }
            observed.add(new Diagnosis.Observed(
                    SuspectRank.newBuilder()
                            .setRank(observed.size())
                            .setNode("n" + observed.size())
                            .build(),
                    state.build()));
        }
        return Diagnosis.of(observed);
    }

    @ParameterizedTest
    @CsvSource({
        "SA T, 1",
        "T SA SA Rb, 0",
        "S D S, 1",
        "T T, ''",
        "Rb SA, 0",
        "RA RA Rb RA, 2",
        "SB SA SA Rc SA, 3",
        "SA SB SA, 1",
        "Sa Sa Sb, 2",
        "SA Sb Sb, 0",
        "S R, 1",
        "R R S, 2",
        "R R, ''",
        "SA SA, ''",
        "SA SB, ''",
        "Sa, ''",
        "S S X, 2",
        "X SA, 0",
        "SA X SB SA, 1",
        "X T S, 1",
        "X X S, ''"
    })
    void theStrongestEvidenceDecides(String ranks, String suspect) {
        assertThat(of(ranks).suspects())
                .extracting(rank -> Integer.toString(rank.getRank()))
                .isEqualTo(suspect.isEmpty() ? List.of() : List.of(suspect));
    }

    @Test
    void ranksThatHaveExitedAreAlwaysNamed() {
        assertThat(of("S X S").text()).isEqualTo("rank 1 on node n1 has exited; 2 other ranks: sleeping");
        assertThat(of("X T S").text()).endsWith("1 other rank: sleeping; rank 0 on node n0 has exited");
        assertThat(of("X X S").text())
                .isEqualTo("rank 2 on node n2 is sleeping; rank 0 on node n0 has exited, rank 1 on node n1 has exited");
    }

    @Test
    void namesAFewOfManySuspects() {
        Diagnosis diagnosis = of("T ".repeat(20) + "SA SA Sb");

        assertThat(diagnosis.suspects()).hasSize(16);
        assertThat(diagnosis.text())
                .endsWith(
                        "rank 3 on node n3 is stopped by a signal, and 16 more differ; 2 other ranks: waiting in a collective at A");
    }
}
