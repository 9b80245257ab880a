package io.surestate.slurm.format;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ColumnsTest {
    @Test
    void numbersWithinTextsAreSortedByValue() {
        Columns<String> columns = new Columns<>();
        columns.add("n", "NAME", name -> name);

        assertThat(columns.sort(List.of("r10n1", "r2n10b", "r2n10a", "r2n9", "r", "10", "9", ""), List.of("n")))
                .containsExactly("", "9", "10", "r", "r2n9", "r2n10a", "r2n10b", "r10n1");
    }
}
