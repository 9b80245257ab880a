package io.surestate.scheduler.cluster.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks the rules of the queue on small random clusters, against exhaustive search. {@code -Drules.seeds=100000} makes a long run, from
 * the seed {@code -Drules.first}, and {@code -Drules.only=17,42} repeats some clusters.
 */
class QueueRulesTest {
    private static final int SEEDS_IN_CI = 150;
    private static final int FRESH_SEEDS = 1_000;

    /** In this cluster a replacement waits beside borrowers, which hundreds of random ones may lack. */
    private static final long REPLACEMENT_AT_REST = 98;

    @Test
    @Tag("slow")
    void theRulesHoldOnRandomClusters() {
        checkRange(ExtraGenerator.FIRST_SEED, SEEDS_IN_CI);
    }

    @Test
    @Tag("scheduling")
    void theRulesHoldOnFreshClusters() {
        checkRange(new SplittableRandom().nextLong(ExtraGenerator.FIRST_SEED, Long.MAX_VALUE / 2), FRESH_SEEDS);
    }

    /** A change of the generators makes these ordinary clusters, so a fault also needs a test of its own. */
    @Test
    @Tag("scheduling")
    void theRulesHoldOnClustersWithRareSituations() {
        checkAll(LongStream.of(
                5057, 5131, 5667, 5967, 6236, 7106, 7564, 7792, 8567, 9158, 9196, 9697, 10463, 11387, 12720, 12941,
                13263, 14244, 15721, 15815, 15930, 16272, 22405, 23304, 26000, 28443, 29389, 29533, 31939, 32315, 34898,
                40045, 43283, 48456, 56288, 60154, 69414, 71677, 75995, 83853, 84431, 87162, 89488, 92213, 94499, 98397,
                99240, 115124, 119276, 208329, 208741, 210901, 211349, 213002, 214502, 217239, 220211, 312868, 313163,
                317930, 320058, 405135, 407714, 3_000_511, 3_000_898, 3_100_347, 3_100_463, 3_100_571, 3_102_105,
                3_200_918, 3_202_327));
    }

    @Test
    @Tag("scheduling")
    void theRulesHoldOnClustersWhoseVictimsHang() {
        checkAll(LongStream.of(2_000_073, 3_000_039, 3_000_057, 3_000_257, 3_202_473, 3_202_533, 3_203_275));
    }

    /** The manual names these. A cluster that has come right moves to the tests above. */
    @ParameterizedTest
    @CsvSource({
        "3300767, STARTS_PREFER_THEIR_DATA",
        "3302015, ADVICE_STARTS_JOB",
        "3302555, ADVICE_STARTS_JOB",
        "2090310027329618564, NO_GROWTH_FITS_AT_REST"
    })
    @Tag("scheduling")
    void aKnownFailureViolatesOnlyItsCheck(long seed, Check check) {
        assertThat(Checker.check(seed, Defect.NONE).violated()).containsExactly(check);
    }

    private static void checkRange(long defaultFirst, int defaultCount) {
        String only = System.getProperty("rules.only", "");
        if (!only.isEmpty()) {
            checkAll(Stream.of(only.split(",")).mapToLong(Long::parseLong));
            return;
        }
        long first = Long.getLong("rules.first", defaultFirst);
        int count = Integer.getInteger("rules.seeds", defaultCount);
        System.out.println("-Drules.first=" + first + " -Drules.seeds=" + count);
        Findings findings =
                checkAll(LongStream.concat(LongStream.range(first, first + count), LongStream.of(REPLACEMENT_AT_REST)));
        assertThat(findings.overused())
                .as("corners beyond their ceilings from the seed %d", first)
                .isEmpty();
        if (count >= defaultCount && first >= ExtraGenerator.FIRST_SEED) {
            assertThat(findings.unexercised())
                    .as("checks that had nothing to judge from the seed %d", first)
                    .isEmpty();
            assertThat(findings.idleExtras())
                    .as("extras that decided nothing from the seed %d", first)
                    .isEmpty();
        }
    }

    private static Findings checkAll(LongStream seeds) {
        Findings findings = Checker.checkAll(seeds);
        String report = findings.examples() + "\n\n" + findings.summary();
        System.out.println(report);
        assertThat(findings.violated()).withFailMessage(() -> report).isEmpty();
        return findings;
    }
}
