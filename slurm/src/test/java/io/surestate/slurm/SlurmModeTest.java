package io.surestate.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.StepProtocol;
import io.surestate.api.slurm.SlurmEditions;
import io.surestate.api.v1.ClusterMeta;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SlurmModeTest {
    private static Set<String> decisions(SlurmMode mode) throws ReflectiveOperationException {
        Set<String> names = new TreeSet<>();
        for (Method method : SlurmMode.class.getMethods()) {
            if (method.getReturnType() == boolean.class
                    && method.getParameterCount() == 0
                    && (boolean) method.invoke(mode)) {
                names.add(method.getName());
            }
        }
        return names;
    }

    private static Stream<String> rows(String heading) throws IOException {
        return Files.readAllLines(Path.of("../docs/use/slurm-differences.md")).stream()
                .dropWhile(line -> !line.equals(heading))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"));
    }

    @Test
    void theManualHasARowForEachDecisionOfEachEdition() throws Exception {
        assertThat(SlurmMode.values()).hasSize(SlurmEditions.NEWEST + 1);
        Set<String> earlier = decisions(SlurmMode.DEFAULT);
        for (int edition = SlurmEditions.FIRST; edition <= SlurmEditions.NEWEST; edition++) {
            Set<String> added = decisions(SlurmMode.valueOf("EDITION_" + edition));
            for (Method ofAgent : SlurmEditions.class.getDeclaredMethods()) {
                if (ofAgent.getReturnType() == boolean.class && (boolean) ofAgent.invoke(null, edition)) {
                    added.add(ofAgent.getName());
                }
            }
            added.removeAll(earlier);
            String cell = "| " + edition + " |";
            assertThat(rows("| Subject | Default | Strict | From edition |").filter(row -> row.endsWith(cell)))
                    .as("the rows for %s", added)
                    .isNotEmpty()
                    .hasSameSizeAs(added);
            earlier.addAll(added);
        }
    }

    @Test
    void theManualHasARowForAllThatTheFirstEditionLacks() throws Exception {
        assertThat(rows("| Subject | Edition 1 |")).hasSameSizeAs(decisions(SlurmMode.DEFAULT));
    }

    @ParameterizedTest
    @CsvSource({
        "true, 10, 0, EDITION_1",
        "true, 11, 0, EDITION_2",
        "true, 12, 1, EDITION_1",
        "true, 99, 9, EDITION_3",
        "false, 12, 2, DEFAULT"
    })
    void aClusterHasItsStoredEditionOrThatOfItsLevel(boolean strict, int level, int stored, SlurmMode expected) {
        ClusterMeta.Builder meta = ClusterMeta.newBuilder().setFeatureLevel(level);
        meta.getQueueSettingsBuilder().setStrictSlurm(strict).setSlurmEdition(stored);
        assertThat(SlurmMode.of(meta.build())).isEqualTo(expected);
    }

    @ParameterizedTest
    @EnumSource
    void aJobKeepsItsMode(SlurmMode mode) {
        assertThat(SlurmMode.recordedIn(mode.jobVariables())).contains(mode);
    }

    @Test
    void aJobOfAnEarlierVersionIsStrictWithoutAnEdition() {
        Map<String, String> variables = Map.of(StepProtocol.STRICT_VARIABLE, "1");
        assertThat(SlurmMode.recordedIn(variables)).isEmpty();
        assertThat(SlurmMode.ofJob(variables)).isEqualTo(SlurmMode.EDITION_1);
    }
}
