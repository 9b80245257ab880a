package io.surestate.scheduler.capacity;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Claim;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.NicShare;
import io.surestate.scheduler.placer.Placer;
import io.surestate.scheduler.placer.ScoredPlacement;
import io.surestate.scheduler.policy.BestFitPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Devices 0 to 3, two to a switch, each switch with a NIC of 100; eth9 hangs on none. */
class PcieSwitchesTest {
    private final ClusterCapacity capacity = new ClusterCapacity(List.of(NodeRow.builder("a")
            .memory(10)
            .device(0, DeviceKind.DEVICE_KIND_GPU, "X", 1_000)
            .device(1, DeviceKind.DEVICE_KIND_GPU, "X", 1_000)
            .device(2, DeviceKind.DEVICE_KIND_GPU, "X", 1_000)
            .device(3, DeviceKind.DEVICE_KIND_GPU, "X", 1_000)
            .nic("eth0", 100, 40)
            .nic("eth1", 100, 100)
            .nic("eth9", 60, 60)
            .pcieSwitch(List.of(0, 1), List.of("eth0"))
            .pcieSwitch(List.of(2, 3), List.of("eth1"))
            .build()));

    private final Placer placer = new Placer(capacity, new BestFitPolicy());

    private String place(int devices, long bits) {
        Shape shape = new Shape(
                0,
                1,
                List.of(new DeviceRequirement(
                        DeviceKind.DEVICE_KIND_GPU, List.of(), devices, DeviceRequirement.WHOLE_MILLI)),
                new ExtendedRequirements(bits, 0, List.of(), List.of(), false, 0, List.of()));
        ScoredPlacement place = placer.placeUpTo(shape, 1).get(0);
        Claim claim = Claims.of(capacity.node(0), place.fit());
        return claim.getDevicesList().stream().map(DeviceShare::getOrdinal).toList() + " "
                + claim.getNicsList().stream().map(NicShare::getNic).toList();
    }

    @Test
    void devicesAndBandwidthComeFromOneSwitchThatHasBoth() {
        assertThat(place(2, 60)).isEqualTo("[2, 3] [eth1]");
        assertThat(place(1, 40)).isEqualTo("[0] [eth0]");
    }

    @Test
    void whereNoSwitchHasAllTheNicIsNearSomeOfTheDevices() {
        assertThat(place(3, 70)).isEqualTo("[0, 1, 2] [eth1]");
    }

    @Test
    void withoutNetworkTheChoiceIsThePolicys() {
        assertThat(place(1, 0)).isEqualTo("[0] []");
    }

    @Test
    void whatNoNicHasAloneComesFromSeveral() {
        assertThat(place(2, 150)).isEqualTo("[0, 1] [eth0, eth1, eth9]");
    }
}
