package io.surestate.server.subsystem.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Telemetry;
import org.junit.jupiter.api.Test;

class NodePressureTest {
    private static Telemetry celsius(int degrees) {
        return Telemetry.newBuilder().setTemperatureCelsius(degrees).build();
    }

    @Test
    void aSignAppearsAboveOneBoundAndGoesAwayBelowALowerOne() {
        NodePressure warm = NodePressure.NONE.after(celsius(84));
        assertThat(warm.level()).isZero();
        NodePressure hot = warm.after(celsius(85));
        assertThat(hot.pressure()).containsExactly(NodePressure.Signal.TEMPERATURE);
        assertThat(hot.after(celsius(79)).level()).isEqualTo(1);
        assertThat(hot.after(celsius(77)).level()).isZero();
        assertThat(hot.after(celsius(77)).after(celsius(84)).level()).isZero();
    }

    @Test
    void unknownIsNoPressureAndSignsAddUp() {
        assertThat(NodePressure.NONE.after(Telemetry.getDefaultInstance()).level())
                .isZero();
        Telemetry bad = Telemetry.newBuilder()
                .setLoadMilli(4_000)
                .setNetworkMilli(1_000)
                .setPowerMilli(990)
                .build();
        assertThat(NodePressure.NONE.after(bad).level()).isEqualTo(3);
    }
}
