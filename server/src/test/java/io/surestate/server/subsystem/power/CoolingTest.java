package io.surestate.server.subsystem.power;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.surestate.api.v1.BudgetStatus;
import io.surestate.api.v1.CoolingState;
import io.surestate.api.v1.PowerBudget;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.redfish.CoolingUnit;
import io.surestate.server.redfish.CoolingUnitConfig;
import io.surestate.statemachine.resource.ResourceKinds;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A cooling unit on loopback, read by the controller of a server. */
class CoolingTest {
    private final Map<String, String> resources = new ConcurrentHashMap<>(Map.of(
            "/cdu", "{'LeakDetection': {'@odata.id': '/leaks'}, 'SecondaryCoolantConnectors': {'@odata.id': '/loops'}}",
            "/loops", "{'Members': [{'@odata.id': '/loops/1'}]}"));
    private final BatchCluster cluster = new BatchCluster();
    private HttpServer http;
    private CoolingUnit unit;
    private CoolingController controller;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/", exchange -> {
            boolean known = "Basic cmVhZGVyOnNlY3JldA=="
                    .equals(exchange.getRequestHeaders().getFirst("Authorization"));
            byte[] body = resources
                    .getOrDefault(exchange.getRequestURI().getPath(), "")
                    .replace('\'', '"')
                    .getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.getResponseHeaders().add("Retry-After", "0");
            exchange.sendResponseHeaders(!known ? 401 : body.length == 0 ? 503 : 200, 0);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        http.start();
        unit = new CoolingUnitConfig(
                        "cdu",
                        "http://127.0.0.1:" + http.getAddress().getPort() + "/cdu",
                        "reader",
                        Files.writeString(directory.resolve("password"), "secret\r\n"),
                        null,
                        null,
                        10)
                .open();
        report("OK", "42");
        cluster.run(Envelope.newBuilder()
                .setPutResources(PutResources.newBuilder()
                        .addResources(ResourceKinds.BUDGET.wrap(PowerBudget.newBuilder()
                                .setName("loop")
                                .setLimitWatts(1)
                                .setCoolingUnit("cdu")
                                .build()))));
        controller =
                new CoolingController(cluster.server.core().controllerContext(), name -> unit.read(), Runnable::run);
        controller.begin(1);
    }

    @AfterEach
    void stop() {
        http.stop(0);
    }

    private void report(String detector, String flow) {
        resources.put(
                "/leaks",
                "{'LeakDetectorGroups': [{'Detectors': [{'DeviceName': 'tray', 'DetectorState': '" + detector
                        + "'}]}]}");
        resources.put("/loops/1", "{'FlowLitersPerMinute': {'Reading': " + flow + "}}");
    }

    private BudgetStatus after(int seconds) {
        for (int i = 0; i < seconds; i += 5) {
            controller.poll();
            cluster.server.settle();
            cluster.advanceSeconds(5);
        }
        return ResourceKinds.BUDGET.in(cluster.server.state()).get("loop").getStatus();
    }

    @Test
    void aLeakCountsAtOnceAndEndsOnlyAfterAMinuteOfHealthyReadings() {
        assertThat(after(10).getCooling()).isEqualTo(CoolingState.COOLING_STATE_UNSPECIFIED);
        report("Critical", "42");
        assertThat(after(15).getReason()).isEqualTo("leak at \"tray\"");
        report("OK", "42");
        assertThat(after(45).getCooling()).isEqualTo(CoolingState.COOLING_STATE_FAULT);
        resources.remove("/leaks");
        controller.begin(1);
        assertThat(after(70).getCooling()).as("silence under a new leader").isEqualTo(CoolingState.COOLING_STATE_FAULT);
        report("OK", "42");
        assertThat(after(80).getCooling()).isEqualTo(CoolingState.COOLING_STATE_UNSPECIFIED);
    }

    @Test
    void aUnitThatGivesNoReadingBecomesStale() {
        report("OK", "null");
        assertThat(after(20).getCooling()).isEqualTo(CoolingState.COOLING_STATE_UNSPECIFIED);
        assertThat(after(25).getReason()).isEqualTo("/cdu: no reading of flow");
        report("OK", "3.2");
        assertThat(after(15).getReason()).isEqualTo("flow is 3 L/min");
    }

    private void linkChassis(String chassis) {
        resources.put(
                "/cdu",
                "{'Links': {'Chassis': [{'@odata.id': '/chassis'}]}, "
                        + resources.get("/cdu").substring(1));
        resources.put("/chassis", chassis);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'LeakDetectors': {'@odata.id': '/detectors'}}",
                "{'ThermalSubsystem': {'@odata.id': '/thermal'}}"
            })
    void aLeakAtADetectorOfTheChassisCounts(String chassis) {
        linkChassis(chassis);
        resources.put("/thermal", "{'LeakDetection': {'@odata.id': '/detection'}}");
        resources.put("/detection", "{'LeakDetectors': {'@odata.id': '/detectors'}}");
        resources.put("/detectors", "{'Members': [{'@odata.id': '/detectors/1'}]}");
        resources.put("/detectors/1", "{'Name': 'floor', 'DetectorState': 'Critical'}");
        resources.remove("/leaks");
        assertThat(after(15).getReason()).isEqualTo("leak at \"floor\"");
    }

    @Test
    void anUnreadableChassisIsNoReadingButHidesNoFault() {
        linkChassis("");
        assertThat(after(45).getCooling()).isEqualTo(CoolingState.COOLING_STATE_STALE);
        report("OK", "3");
        assertThat(after(15).getReason()).isEqualTo("flow is 3 L/min");
    }

    @Test
    void theStatusSaysWhileThereIsNoLeakDetector() {
        resources.put("/leaks", "{'LeakDetectorGroups': []}");
        BudgetStatus without = after(15);
        assertThat(without.getCooling()).isEqualTo(CoolingState.COOLING_STATE_UNSPECIFIED);
        assertThat(without.getReason()).startsWith("no leak detector");
        report("Absent", "42");
        assertThat(after(15)).isEqualTo(without);
        report("OK", "42");
        assertThat(after(15).getReason()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{'Members': [{'@odata.id': '//127.0.0.1:1/x'}]} | an absolute path",
                "<html> | no JSON",
                "{'Members': [{'@odata.id': '/gone'}]} | HTTP status 503"
            })
    void aBadAnswerIsNoReading(String answer, String error) {
        resources.put("/loops", answer);
        assertThatThrownBy(unit::read).isInstanceOf(IOException.class).hasMessageContaining(error);
    }
}
