package io.surestate.scheduler.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.surestate.api.v1.EstimateJobResponse;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Region;
import io.surestate.api.v1.RegionOffer;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

class RegionScoresTest {
    private static final long HOUR = 3_600_000;

    private static RegionScores.Estimate estimate(String name, String price, long waitMillis, long latencyMillis) {
        return new RegionScores.Estimate(
                Region.newBuilder()
                        .setName(name)
                        .setLocal(name.equals("here"))
                        .setPrice(price)
                        .setBitsPerSecond(8_000_000_000L)
                        .build(),
                EstimateJobResponse.newBuilder().setWaitMillis(waitMillis).build(),
                latencyMillis);
    }

    @Test
    void addsWaitTransferLatencyAndPrice() {
        JobSpec.Builder job = JobSpec.newBuilder().setTimeLimitMillis(4 * HOUR);
        job.addDataBuilder().setRegion("here").setSizeBytes(600_000_000_000L);

        List<RegionOffer> offers = RegionScores.compare(
                job.build(), List.of(estimate("dear", "3", 0, 30), estimate("here", "2", 2 * HOUR, 0)), Map.of());

        assertThat(offers)
                .extracting(RegionOffer::getRegion, RegionOffer::getScoreMillis)
                .containsExactly(tuple("here", 2 * HOUR), tuple("dear", 2 * HOUR + 600_000 + 30_000));
    }

    @Test
    void theLocalRegionWinsATieAndARefusalNever() {
        RegionScores.Estimate refusing = new RegionScores.Estimate(
                estimate("a", "0.001", 0, 0).region(),
                EstimateJobResponse.newBuilder().setRefusal("no").build(),
                0);

        assertThat(RegionScores.compare(
                        JobSpec.getDefaultInstance(),
                        List.of(refusing, estimate("b", "1", 5, 0), estimate("here", "1", 5, 0)),
                        Map.of()))
                .extracting(RegionOffer::getRegion, RegionOffer::getScoreMillis)
                .containsExactly(tuple("here", 5L), tuple("b", 5L), tuple("a", 0L));
    }

    @Test
    void aJobMovesOnlyForAClearGain() {
        LongFunction<RegionOffer> offer =
                score -> RegionOffer.newBuilder().setScoreMillis(score).build();
        assertThat(RegionScores.isWorthMoving(offer.apply(59_000), offer.apply(0)))
                .isFalse();
        assertThat(RegionScores.isWorthMoving(offer.apply(10 * HOUR), offer.apply(9 * HOUR)))
                .isFalse();
        assertThat(RegionScores.isWorthMoving(offer.apply(10 * HOUR), offer.apply(8 * HOUR)))
                .isTrue();
    }
}
