package io.surestate.agent.fake;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.core.NodeSnapshot;
import io.surestate.api.Supernodes;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeSpec;
import io.surestate.manifest.hardware.FakeNodes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SimulatedTrayTest {
    private static final NodeSpec HEALTHY = FakeNodes.parse("nodes", "1xnvl72").spec(0);

    private final SimulatedTray tray = new SimulatedTray(HEALTHY, "");

    @Test
    void aTrayWithoutItsFileIsAsItWas() {
        tray.follow("failed\ngpu 1 fault\ngpu 2 memory-left\nclique 4\nlinks 3");
        assertThat(tray.snapshot().faults()).containsOnlyKeys(1, 2);
        assertThat(tray.snapshot().leftoverMemory()).containsOnly(2);

        tray.follow("");
        assertThat(tray.snapshot()).isEqualTo(NodeSnapshot.of(HEALTHY));
    }

    @Test
    void aSlowPortRaisesTheConditionOfARealOne() {
        tray.follow("slow-port\n");

        assertThat(tray.snapshot().conditions().getConditionsList())
                .extracting(NodeCondition::getName)
                .containsExactly("rdma-rate");
    }

    @Test
    void itReadsFilesAsEditorsSaveThem() {
        tray.follow("\uFEFF# rehearsal\r\n\r\n  Clique\t5 \r\nGPU 0: links 9\r\n");

        assertThat(Supernodes.nvlinkDomain(tray.snapshot().spec())).endsWith("0001.5");
        assertThat(tray.snapshot().spec().getLinks(0).getBitsPerSecond())
                .isEqualTo(HEALTHY.getLinks(0).getBitsPerSecond() / 2);
        assertThat(tray.snapshot().conditions().getConditionsList())
                .extracting(NodeCondition::getReason)
                .containsExactly("device 0: it has only 9 of its 18 NVLinks");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"broken", "clique", "clique 4294967296", "links 19", "gpu 4 failed", "failed 1", "gpu 1 booting"
            })
    void aBadLineIsNamedAndChangesNothing(String line) {
        tray.follow("registering");
        tray.follow("clique 1\n" + line);

        assertThat(tray.snapshot().spec()).isEqualTo(HEALTHY);
        assertThat(tray.snapshot().conditions().getConditionsList())
                .extracting(NodeCondition::getName)
                .containsExactly("discovery/simulated", "nvlink-fabric");
        assertThat(tray.snapshot().conditions().getConditions(0).getReason()).contains("line 2: \"" + line, "expected");
    }

    @Test
    void aTrayThatStartsUnregisteredHasNoDomainYet() {
        SimulatedTray fresh = new SimulatedTray(HEALTHY, "registering\n");
        assertThat(fresh.snapshot().spec().getDomainsList()).isEmpty();

        fresh.follow("");
        assertThat(fresh.snapshot().spec()).isEqualTo(HEALTHY);
    }
}
