package io.surestate.command.output;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgesTest {
    @ParameterizedTest
    @CsvSource({
        "-5,0s",
        "999,0s",
        "59999,59s",
        "60000,1m",
        "200000,3m20s",
        "7500000,2h5m",
        "86400000,1d",
        "356400000,4d3h"
    })
    void writesTheTwoLargestUnits(long millis, String text) {
        assertThat(Ages.length(millis)).isEqualTo(text);
    }

    @Test
    void anOutageCountsTowardsAgesButNotTowardsDeadlines() {
        Ages ages = new Ages(1_000, 86_400_000);
        assertThat(ages.since(1_000)).isEqualTo("1d");
        assertThat(ages.until(6_000)).isEqualTo("in 5s");
    }
}
