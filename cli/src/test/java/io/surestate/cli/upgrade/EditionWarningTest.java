package io.surestate.cli.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ClusterMeta;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EditionWarningTest {
    @ParameterizedTest
    @CsvSource({
        "0.6.0, 10, true, true",
        "0.6.0, 11, true, false",
        "0.6.0, 10, false, false",
        "0.5.0, 10, true, false",
        "0.7.0, 10, true, false"
    })
    void onlyAStrictSiteThatWouldLoseItsFormsIsWarned(String version, int level, boolean strict, boolean warned) {
        ClusterMeta.Builder meta = ClusterMeta.newBuilder().setFeatureLevel(level);
        meta.getQueueSettingsBuilder().setStrictSlurm(strict);

        assertThat(EditionWarning.of(version, meta.build()).isPresent()).isEqualTo(warned);
    }
}
