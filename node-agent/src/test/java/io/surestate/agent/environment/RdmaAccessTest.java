package io.surestate.agent.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.NetworkMode;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RdmaAccessTest {
    @TempDir
    Path dev;

    /** The second adapter came after the agent's discovery. */
    private GrantedDevices access(RdmaPolicy policy, String network, boolean isolated) throws IOException {
        for (String name : List.of("uverbs0", "uverbs1", "rdma_cm", "umad0", "issm0")) {
            Files.writeString(dev.resolve(name), "");
        }
        NodeSpec.Builder node = NodeSpec.newBuilder();
        node.addNicsBuilder().setName("ib0").addFiles(dev + "/uverbs0").addFiles(dev + "/rdma_cm");
        DesiredTask.Builder task = DesiredTask.newBuilder();
        task.getGroupBuilder().setNetwork(NetworkMode.valueOf("NETWORK_MODE_" + network));
        task.getNetworkBuilder().setIsolate(isolated);
        task.getAllocationBuilder().getClaimBuilder().addNicsBuilder().setNic("ib0");
        return new RdmaAccess(policy, dev)
                .applyTo(GrantedDevices.of(task.getAllocation().getClaim(), node.build()), task.build(), node.build());
    }

    private String names(Set<String> files) {
        return String.join(" ", files).replace(dev + "/", "");
    }

    @ParameterizedTest
    @CsvSource({
        "AUTO,      UNSPECIFIED, false, rdma_cm uverbs0 uverbs1, ''",
        "AUTO,      RDMA,        false, rdma_cm uverbs0 uverbs1, ''",
        "AUTO,      NONE,        false, '', rdma_cm uverbs0 uverbs1",
        "AUTO,      HOST,        true,  '', rdma_cm uverbs0 uverbs1",
        "AUTO,      RDMA,        true,  rdma_cm uverbs0 uverbs1, ''",
        "ALWAYS,    HOST,        true,  rdma_cm uverbs0 uverbs1, ''",
        "ALWAYS,    NONE,        false, '', rdma_cm uverbs0 uverbs1",
        "REQUESTED, HOST,        false, '', rdma_cm uverbs0 uverbs1",
        "REQUESTED, RDMA,        false, rdma_cm uverbs0, uverbs1",
        "NEVER,     RDMA,        false, '', rdma_cm uverbs0 uverbs1"
    })
    void grantsByPolicy(RdmaPolicy policy, String network, boolean isolated, String granted, String denied)
            throws IOException {
        GrantedDevices devices = access(policy, network, isolated);
        assertThat(names(devices.files())).isEqualTo(granted);
        assertThat(names(devices.deniedFiles())).isEqualTo(denied);
    }
}
