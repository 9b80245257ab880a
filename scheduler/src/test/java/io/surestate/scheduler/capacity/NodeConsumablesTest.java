package io.surestate.scheduler.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NodeConsumablesTest {
    private static Consumable disk(String name, long freeGibibytes) {
        return new Consumable(Consumable.Kind.STORAGE, name, 1L << 40, freeGibibytes << 30);
    }

    private static List<String> missing(long gibibytes, long tasks, Consumable... disks) {
        return new NodeConsumables(List.of(disks))
                .missing(
                        new ExtendedRequirements(0, gibibytes << 30, List.of(), List.of(), false, 0, List.of()), tasks);
    }

    @Test
    void missingStorageIsWhatTheNearestDiskLacks() {
        assertThat(missing(500, 1, disk("a", 256), disk("b", 300))).containsExactly("200Gi of storage");
        assertThat(missing(100, 6, disk("a", 256), disk("b", 310))).containsExactly("44Gi of storage");
        assertThat(missing(100, 7, disk("a", 256), disk("b", 310))).containsExactly("134Gi of storage");
        assertThat(missing(100, 2)).containsExactly("200Gi of storage");
        assertThat(missing(100, 5, disk("a", 256), disk("b", 310))).isEmpty();
    }
}
