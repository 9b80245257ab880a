package io.surestate.agent.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.HostPort;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.NodeSpec;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class MetricsEndpointTest {
    @Test
    void servesWhatIsMeasuredWithNamesAsText() throws Exception {
        NodeSpec node = NodeSpec.newBuilder()
                .addDevices(Device.newBuilder()
                        .setKind(DeviceKind.DEVICE_KIND_GPU)
                        .setModel("a\"} 1\nb")
                        .setHardwareId("u"))
                .addDevices(Device.newBuilder().setOrdinal(1).setKind(DeviceKind.DEVICE_KIND_GPU))
                .build();
        List<DeviceTelemetry> readings =
                List.of(DeviceTelemetry.newBuilder().setUseMilli(870).build());
        try (MetricsEndpoint endpoint = new MetricsEndpoint(
                        new HostPort("127.0.0.1", 0), () -> node, () -> readings, Executors.newSingleThreadExecutor());
                InputStream page = URI.create("http://127.0.0.1:" + endpoint.port() + "/metrics")
                        .toURL()
                        .openStream()) {
            assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                    .contains(
                            "surestate_device_use_ratio{device=\"0\",kind=\"gpu\",model=\"a\\\"} 1\\nb\",uuid=\"u\"} 0.87\n")
                    .doesNotContain("device=\"1\"", "bandwidth_ratio{", "power_watts{");
        }
    }
}
