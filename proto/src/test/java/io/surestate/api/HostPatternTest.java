package io.surestate.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPatternTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            n1                 | n1               | n10 n
            gpu-[01-10,12]     | gpu-01 gpu-10 gpu-12 | gpu-1 gpu-001 gpu-11 gpu- gpu-0a
            n[8-11]            | n8 n10           | n08 n7 n12
            r[1-2]-ib          | r1-ib r2-ib      | r1 r3-ib r-ib r1-ibx
            a[1]1              | a11              | a1
            """)
    void matchesAsSlurmExpands(String pattern, String in, String out) {
        assertThat(HostPattern.isValid(pattern)).isTrue();
        assertThat(in.split(" ")).allMatch(name -> HostPattern.matches(pattern, name));
        assertThat(out.split(" ")).noneMatch(name -> HostPattern.matches(pattern, name));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "N1",
                "a,b",
                "n[",
                "n[]",
                "n[2-1]",
                "n[1-]",
                "n[1,]",
                "r[1-2]n[1-2]",
                "n[1234567890123456789]"
            })
    void refusesAnythingElse(String pattern) {
        assertThat(HostPattern.isValid(pattern)).isFalse();
    }
}
