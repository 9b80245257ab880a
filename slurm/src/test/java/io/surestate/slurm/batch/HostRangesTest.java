package io.surestate.slurm.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.HostRanges;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostRangesTest {
    @Test
    void numbersInARowAreARange() {
        assertThat(HostRanges.of(List.of("n1", "n2", "n3", "n7", "m2"))).isEqualTo("n[1-3,7],m2");
    }

    @Test
    void leadingZerosStay() {
        assertThat(HostRanges.of(List.of("n08", "n09", "n10", "n11"))).isEqualTo("n[08-11]");
        assertThat(HostRanges.of(List.of("n8", "n9", "n10"))).isEqualTo("n[8-10]");
        assertThat(HostRanges.of(List.of("n99", "n0100"))).isEqualTo("n[99,0100]");
    }

    @Test
    void theOrderIsKept() {
        assertThat(HostRanges.of(List.of("n3", "n1", "n2", "gpu-a.rack", "n3"))).isEqualTo("n[3,1-2],gpu-a.rack,n3");
    }

    @Test
    void oneNameStaysAsItIs() {
        assertThat(HostRanges.of(List.of("n1"))).isEqualTo("n1");
        assertThat(HostRanges.of(List.of())).isEmpty();
    }
}
