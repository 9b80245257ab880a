package io.surestate.scheduler.cluster.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class CornerTest {
    @ParameterizedTest
    @EnumSource
    void theManualNamesEachCorner(Corner corner) throws IOException {
        assertThat(Files.readString(Path.of("../docs/use/queue.md"))).contains(corner.words);
    }

    @ParameterizedTest
    @EnumSource
    void aCornerThatExcusesEveryTenthClusterFailsTheRun(Corner corner) {
        Findings all = new Findings();
        for (int seed = 0; seed < 100; seed++) {
            Findings one = Findings.of(seed);
            one.excuses(corner, seed % 10 == 0);
            all.add(one);
        }
        assertThat(all.overused()).containsExactly(corner);
    }
}
