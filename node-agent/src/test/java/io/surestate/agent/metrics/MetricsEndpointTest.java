package io.surestate.agent.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.rdma.RdmaPort;
import io.surestate.api.HostPort;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.NodeSpec;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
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
        RdmaPort port = new RdmaPort("mlx5_0", "1", "DOWN", 10, "", false, Map.of("symbol_error", 7L));
        try (MetricsEndpoint endpoint = new MetricsEndpoint(
                        new HostPort("127.0.0.1", 0),
                        () -> node,
                        () -> readings,
                        () -> List.of(port),
                        Executors.newSingleThreadExecutor());
                InputStream page = URI.create("http://127.0.0.1:" + endpoint.port() + "/metrics")
                        .toURL()
                        .openStream()) {
            assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8))
                    .contains(
                            "surestate_device_use_ratio{device=\"0\",kind=\"gpu\",model=\"a\\\"} 1\\nb\",uuid=\"u\"} 0.87\n")
                    .contains(
                            "surestate_rdma_port_active{adapter=\"mlx5_0\",port=\"1\"} 0.0\n",
                            "surestate_rdma_port_rate_bits_per_second{adapter=\"mlx5_0\",port=\"1\"} 0.0\n",
                            "surestate_rdma_port_errors_total{adapter=\"mlx5_0\",counter=\"symbol_error\",port=\"1\"} 7.0\n")
                    .doesNotContain("device=\"1\"", "bandwidth_ratio{", "power_watts{");
        }
    }
}
