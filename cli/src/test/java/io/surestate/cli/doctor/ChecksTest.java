package io.surestate.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.HistoryLimits;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.Server;
import io.surestate.api.v1.ServerDiagnostics;
import io.surestate.api.v1.ServerRole;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ChecksTest {
    private static final long DAY = 86_400_000;
    private static final long NOW = 20_000 * DAY;

    private final List<Server.Builder> servers = IntStream.range(0, 3)
            .mapToObj(i -> Server.newBuilder()
                    .setId("s" + i)
                    .setVersion("1")
                    .setNewestFeatureLevel(14)
                    .setRole(i == 0 ? ServerRole.SERVER_ROLE_LEADER : ServerRole.SERVER_ROLE_FOLLOWER))
            .toList();
    private final ServerDiagnostics.Builder healthy = ServerDiagnostics.newBuilder()
            .setTimeMillis(NOW)
            .setDiskFreeBytes(50L << 30)
            .setDiskSizeBytes(100L << 30)
            .setStateLimitBytes(100)
            .setCertificateExpiresMillis(NOW + 99 * DAY)
            .setAuthorityExpiresMillis(NOW + 99 * DAY)
            .setBackupMillis(NOW - DAY)
            .setBackupIntervalMillis(DAY);
    private final ServerDiagnostics.Builder last = healthy.clone();
    private final GetStatusResponse.Builder status = GetStatusResponse.newBuilder()
            .setLeaderId("s0")
            .setMeta(ClusterMeta.newBuilder()
                    .setFeatureLevel(14)
                    .setHistoryLimits(HistoryLimits.newBuilder().setBytes(1)));
    private final NodeStatus.Builder node =
            NodeStatus.newBuilder().setState(NodeState.NODE_STATE_READY).setAgentVersion("1");

    private long nodeLeadMillis = -3_000;

    private List<String> problems() {
        Observations seen = new Observations(
                servers.stream().map(Server.Builder::build).toList(),
                status.build(),
                List.of(
                        healthy.setServerId("s0").build(),
                        healthy.setServerId("s1").build(),
                        last.setServerId("s2").build()),
                List.of(Node.newBuilder().setName("n").setStatus(node).build()),
                0,
                Map.of("n", nodeLeadMillis));
        return Stream.of(ClusterChecks.of(seen), ServerChecks.of(seen), SchedulerChecks.of(seen))
                .flatMap(List::stream)
                .filter(finding ->
                        finding.level() != Finding.Level.OK && !finding.advice().isEmpty())
                .map(finding -> finding.level() + " " + finding.check())
                .toList();
    }

    private static void expires(ServerDiagnostics.Builder server, String kind, int days) {
        server.addCredentialsBuilder().setKind(kind).setName("x").setExpiresMillis(NOW + days * DAY);
    }

    private static Arguments fault(String expected, Consumer<ChecksTest> change) {
        return Arguments.of(expected, change);
    }

    static Stream<Arguments> faults() {
        return Stream.of(
                fault("", test -> {}),
                fault(
                        "",
                        test -> test.last
                                .getSchedulerBuilder()
                                .setLongestPassMicros(9_000_000)
                                .setRunningPassMicros(2_000_000)),
                fault(
                        "WARNING scheduler",
                        test -> test.last.getSchedulerBuilder().setLongestRecentPassMicros(3_000_000)),
                fault(
                        "WARNING scheduler",
                        test -> test.last.getSchedulerBuilder().setRunningPassMicros(3_000_000)),
                fault(
                        "WARNING scheduler",
                        test -> test.last.getSchedulerBuilder().setJobsSetAside(1)),
                fault("WARNING clocks", test -> test.nodeLeadMillis = -DAY / 12),
                fault("WARNING certificates", test -> expires(test.last, "attestation", -400)),
                fault("WARNING certificates", test -> expires(test.last, "evidence", 13)),
                fault("", test -> expires(test.last, "attestation", 29)),
                fault("", test -> test.last.setClockOffsetMillis(2_500).setClockErrorMillis(1_000)),
                fault("WARNING clocks", test -> test.last.setClockOffsetMillis(-5_000)),
                fault("ERROR quorum", test -> test.servers.get(2).setRole(ServerRole.SERVER_ROLE_UNREACHABLE)),
                fault("ERROR quorum", test -> test.servers.get(0).setRole(ServerRole.SERVER_ROLE_CANDIDATE)),
                fault("WARNING versions", test -> test.servers.get(2).setVersion("2")),
                fault("WARNING versions", test -> test.status.getMetaBuilder().setFeatureLevel(13)),
                fault("ERROR versions", test -> test.status.getMetaBuilder().setFeatureLevel(12)),
                fault("WARNING versions", test -> test.node.setAgentVersion("0")),
                fault("WARNING nodes", test -> test.node.setState(NodeState.NODE_STATE_LOST)),
                fault("", test -> test.node.setState(NodeState.NODE_STATE_LOST).setFencedMillis(1)),
                fault(
                        "WARNING certificates",
                        test -> test.node.addConditionsBuilder().setName("certificate")),
                fault("WARNING certificates", test -> test.last.setCertificateExpiresMillis(NOW + 20 * DAY)),
                fault("ERROR certificates", test -> test.last.setAuthorityExpiresMillis(NOW + DAY)),
                fault("ERROR certificates", test -> test.last.setInsecure(true)),
                fault("WARNING certificates", test -> expires(test.last, "login", 29)),
                fault("WARNING certificates", test -> expires(test.last, "region", 89)),
                fault("", test -> expires(test.last, "token", 31)),
                fault("", test -> {
                    expires(test.last, "client", 1);
                    expires(test.healthy, "client", 365);
                }),
                fault("WARNING nodes", test -> test.node.getCordonBuilder().setAutomatic(true)),
                fault("WARNING disks", test -> test.last.setDiskFreeBytes(5L << 30)),
                fault("ERROR disks", test -> test.last.setDiskFreeBytes(1)),
                fault("WARNING memory", test -> test.healthy.setStateBytes(90)),
                fault("ERROR replicas", test -> test.last.addMismatchedServers("s1")),
                fault("WARNING history", test -> test.status.getMetaBuilder().clearHistoryLimits()),
                fault("", test -> test.last.clearBackupMillis()),
                fault(
                        "ERROR backups",
                        test -> List.of(test.healthy, test.last)
                                .forEach(server -> server.setBackupMillis(NOW - 3 * DAY))));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void eachFaultGivesOneFindingWithAdvice(String expected, Consumer<ChecksTest> change) {
        change.accept(this);

        assertThat(String.join(", ", problems())).isEqualTo(expected);
    }
}
