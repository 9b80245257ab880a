package io.surestate.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.environment.AscendChips;
import io.surestate.agent.environment.Confinement;
import io.surestate.agent.environment.GrantedDevices;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.DeviceSharing;
import io.surestate.api.v1.NodeSpec;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A task under a device cgroup holds chip 2 of three, and its peer holds chip 1. */
class AscendAccessTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            host                  | PEER | 1   | ''
            host                  | ALL  | 0,1 | ''
            pod                   | PEER | 0   | namespace 0 1
            host sandbox          | PEER | 0   | namespace 0 1
            host sandbox          | ALL  | 0   | warning namespace 0 1
            host sandbox shared   | ALL  | 0,1 | namespace 0
            host sandbox root     | PEER | 0   | namespace 0 1
            host sandbox root     | ALL  | 1,2 | ''
            host image root       | ALL  | 0   | warning
            host image shared     | PEER | 1   | ''
            """)
    void theNumbersAndTheAbsentChipsFollowTheDriver(String traits, String sharing, String numbers, String fields) {
        NodeSpec.Builder node = NodeSpec.newBuilder();
        for (int chip = 0; chip < 3; chip++) {
            node.addDevicesBuilder()
                    .setOrdinal(chip)
                    .setVendor("Huawei")
                    .addFiles("/dev/davinci" + chip)
                    .addAllCapabilities(traits.contains("shared") ? List.of(AscendChips.SHARED) : List.of());
        }
        DesiredTask.Builder task = DesiredTask.newBuilder();
        task.getGroupBuilder()
                .setImage(traits.contains("image") ? "/image" : "")
                .setDeviceSharing(DeviceSharing.valueOf("DEVICE_SHARING_" + sharing));
        task.getAllocationBuilder()
                .getClaimBuilder()
                .addDevicesBuilder()
                .setOrdinal(2)
                .setMilli(1_000);
        task.addDevicePeersBuilder().addOrdinals(1);
        task.addDevicePeersBuilder().addOrdinals(2);
        GrantedDevices granted = GrantedDevices.of(task.getAllocation().getClaim(), node.build())
                .sharedWithPeers(task.build())
                .confinedBy(Confinement.CGROUP);

        AscendAccess access = AscendAccess.of(
                task.build(),
                granted,
                traits.contains("sandbox"),
                !traits.contains("root"),
                new AgentPrivileges(traits.contains("host"), -1));

        assertThat(access.devices().environment()).containsEntry("ASCEND_RT_VISIBLE_DEVICES", numbers);
        assertThat(access.fields().stream()
                        .map(field -> field.kind().equals("absent")
                                ? field.value().replace("/dev/davinci", "")
                                : field.kind())
                        .collect(Collectors.joining(" ")))
                .isEqualTo(fields);
    }
}
