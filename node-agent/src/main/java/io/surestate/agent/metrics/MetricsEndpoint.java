package io.surestate.agent.metrics;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.surestate.agent.rdma.RdmaPort;
import io.surestate.api.HostPort;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Serves {@code GET /metrics} over plain HTTP. It shows hardware readings only, and nothing about jobs. */
public final class MetricsEndpoint implements AutoCloseable {
    private static final String SECONDS_MAX = "5";
    private static final String CONNECTIONS_MAX = "64";

    private final HttpServer server;
    private final Supplier<NodeSpec> node;
    private final Supplier<List<DeviceTelemetry>> readings;
    private final Supplier<List<RdmaPort>> ports;
    private final ExecutorService threads;

    /**
     * Listens at once.
     *
     * @param threads of its own, since slow clients block them; shut down on close
     */
    public MetricsEndpoint(
            HostPort address,
            Supplier<NodeSpec> node,
            Supplier<List<DeviceTelemetry>> readings,
            Supplier<List<RdmaPort>> ports,
            ExecutorService threads)
            throws IOException {
        this.node = node;
        this.readings = readings;
        this.ports = ports;
        this.threads = threads;
        // The JDK's server has no other way to set its limits.
        System.setProperty("sun.net.httpserver.maxReqTime", SECONDS_MAX);
        System.setProperty("sun.net.httpserver.maxRspTime", SECONDS_MAX);
        System.setProperty("jdk.httpserver.maxConnections", CONNECTIONS_MAX);
        server = HttpServer.create(new InetSocketAddress(address.host(), address.port()), 0);
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!exchange.getRequestURI().getPath().equals("/metrics")) {
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_NOT_FOUND, -1);
            } else if (!exchange.getRequestMethod().equals("GET")) {
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_BAD_METHOD, -1);
            } else {
                exchange.getResponseHeaders().set("Content-Type", PrometheusTextFormatWriter.CONTENT_TYPE);
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_OK, 0);
                PrometheusTextFormatWriter.create().write(exchange.getResponseBody(), snapshots());
            }
        }
    }

    private MetricSnapshots snapshots() {
        List<Device> devices = node.get().getDevicesList();
        List<DeviceTelemetry> newest = readings.get();
        List<RdmaPort> rdma = ports.get();
        return new MetricSnapshots(Stream.<MetricSnapshot>concat(
                        Stream.of(DeviceGauge.values()).map(gauge -> gauge.snapshot(devices, newest)),
                        Stream.of(RdmaMetrics.values()).map(metric -> metric.snapshot(rdma)))
                .toList());
    }

    public int port() {
        return server.getAddress().getPort();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
