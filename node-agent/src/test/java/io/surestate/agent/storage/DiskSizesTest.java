package io.surestate.agent.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class DiskSizesTest {
    private static final long GI = 1L << 30;

    private static DiskSizes.Request disk(String name, int fileSystem, long... stated) {
        return new DiskSizes.Request(
                name, fileSystem, 13 * GI, 3 * GI, LongStream.of(stated).findFirst());
    }

    @Test
    void disksOfOneFileSystemShareIt() {
        assertThat(DiskSizes.of(List.of(disk("a", 1), disk("b", 1, 2 * GI), disk("c", 1), disk("d", 2))))
                .isEqualTo(Map.of("a", 4 * GI, "b", 2 * GI, "c", 4 * GI, "d", 10 * GI));
    }

    @Test
    void noByteIsOfferedTwice() {
        for (List<DiskSizes.Request> disks : List.of(
                List.of(disk("a", 1, 6 * GI), disk("b", 1, 6 * GI)),
                List.of(disk("a", 1, 10 * GI), disk("b", 1)),
                List.of(disk("a", 1, Long.MAX_VALUE), disk("b", 1, Long.MAX_VALUE)))) {
            assertThatThrownBy(() -> DiskSizes.of(disks))
                    .hasMessageContainingAll("a, b", "at most 10Gi", "dataSetCacheSize of 3Gi");
        }
    }
}
