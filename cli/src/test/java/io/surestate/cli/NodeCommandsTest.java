package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.CordonNodeRequest;
import io.surestate.api.v1.CordonNodesRequest;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceTelemetry;
import io.surestate.api.v1.DrainWait;
import io.surestate.api.v1.FenceNodeRequest;
import io.surestate.api.v1.FreezeRequest;
import io.surestate.api.v1.FreezeResponse;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.GetNodeResponse;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.ListTelemetryRequest;
import io.surestate.api.v1.ListTelemetryResponse;
import io.surestate.api.v1.Nic;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeTelemetry;
import io.surestate.api.v1.Oversubscription;
import io.surestate.api.v1.Quarantine;
import io.surestate.api.v1.ShareEnforcement;
import io.surestate.api.v1.Telemetry;
import io.surestate.api.v1.UncordonNodeRequest;
import io.surestate.api.v1.UncordonNodesRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The commands with which an operator inspects nodes and intervenes. */
class NodeCommandsTest extends CommandFixture {

    private CommandRun typing(String input, String... args) {
        return CommandRun.of(Map.of("SSCTL_SERVER", cluster.address(), CommandRun.TERMINAL, "1"), input, args);
    }

    @Test
    void fencesOnlyWhatWasTypedOut() {
        assertThat(run("node", "fence", "node-a").code()).isEqualTo(2);
        assertThat(run("node", "fence", "node-a", "--powered-off").err()).contains("--confirm NODE: missing");
        assertThat(typing("node-b\n", "node", "fence", "node-a", "--powered-off")
                        .code())
                .isEqualTo(1);
        assertThat(run("node", "fence", "node-a", "--powered-off", "--confirm", "node-b")
                        .code())
                .isEqualTo(2);
        assertThat(cluster.requests).noneMatch(FenceNodeRequest.class::isInstance);
        CommandRun typed = typing("node-a\n", "node", "fence", "node-a", "--powered-off");
        assertThat(typed.out()).isEqualTo("node-a fenced at revision 77\n");
        assertThat(typed.err()).contains("Type node-a to continue");
        assertThat(cluster.requested(FenceNodeRequest.class).getPoweredOff()).isTrue();
        assertThat(run("node", "fence", "node-a", "--powered-off", "--confirm", "node-a")
                        .code())
                .isZero();
    }

    @Test
    void cordonsAndUncordonsNodes() {
        assertThat(run("node", "cordon", "node-a", "node-b", "--reason", "fan noise", "--request-id", "r")
                        .out())
                .isEqualTo("node-a is cordoned, at revision 79\nnode-b is cordoned, at revision 79\n");
        CordonNodesRequest both = cluster.requested(CordonNodesRequest.class);
        assertThat(both.getNodesList()).containsExactly("node-a", "node-b");
        assertThat(both.getReason()).isEqualTo("fan noise");
        assertThat(both.getHeader().getRequestId()).isEqualTo("r");
        assertThat(run("node", "uncordon", "node-a").out()).isEqualTo("node-a is no longer cordoned, at revision 80\n");
        assertThat(cluster.requested(UncordonNodeRequest.class).getDrain()).isFalse();
        assertThat(run("node", "cordon").code()).isEqualTo(2);
    }

    @Test
    void takesHostLists() {
        assertThat(run("node", "cordon", "n[08-09],big", "last").out().lines().map(line -> line.split(" ", 2)[0]))
                .containsExactly("n08", "n09", "big", "last");
        assertThat(run("node", "uncordon", "n[1-3]").out()).hasLineCount(3);
        assertThat(run("node", "drain", "n[1-").code()).isEqualTo(2);
    }

    private static GetNodeResponse draining(int allocations) {
        Node.Builder node = Samples.node().toBuilder();
        node.getStatusBuilder()
                .setCordon(Cordon.newBuilder()
                        .setPrincipal("ann")
                        .setReason("kernel upgrade")
                        .setSinceMillis(NOW - 5_000)
                        .setDrain(true)
                        .setDeadlineMillis(NOW + 125_000));
        GetNodeResponse.Builder reply = GetNodeResponse.newBuilder()
                .setNode(node)
                .setUsage(Samples.usage().toBuilder().setAllocations(allocations));
        if (allocations > 0) {
            reply.addDrainWaits(DrainWait.newBuilder()
                    .setWhat("job train (tenant default)")
                    .setAllocations(allocations)
                    .setReason("no other place: group g: 0 of 2 tasks fit"));
        }
        return reply.build();
    }

    @Test
    void drainsShowsWhatIsLeftAndWaitsForIt() {
        cluster.replies.put(GetNodeRequest.class, draining(2));
        assertThat(run("node", "drain", "node-a", "--deadline", "2h", "--reason", "kernel upgrade")
                        .out())
                .isEqualTo("node-a is draining; 2 allocations are left: job train (tenant default), 2 allocations: "
                        + "no other place: group g: 0 of 2 tasks fit\n");
        assertThat(cluster.requested(CordonNodeRequest.class).getDrain()).isTrue();
        assertThat(cluster.requested(CordonNodeRequest.class).getDeadlineAfterMillis())
                .isEqualTo(7_200_000);
        assertThat(run("node", "get", "node-a").out())
                .contains("State:         READY,DRAINING")
                .contains(
                        "Draining:      for 5s, by ann: kernel upgrade; deadline in 2m5s; until ssctl node undrain node-a\n")
                .contains("Still here:    job train (tenant default), 2 allocations: no other place");
        cluster.replies.put(GetNodeRequest.class, draining(0));
        assertThat(run("node", "drain", "node-a", "--wait").out())
                .isEqualTo("node-a is drained: nothing is left on it\n");
        assertThat(run("node", "drain", "node-a", "--deadline", "soon").code()).isEqualTo(2);
        assertThat(run("node", "undrain", "node-a").out()).contains("no longer drained");
    }

    @Test
    void countsTheTasksThatEndedAlone() {
        GetJobResponse.Builder reply = Samples.running().toBuilder();
        reply.getJobBuilder().getStatusBuilder().setTaskRestarts(3);
        cluster.jobs.clear();
        cluster.jobs.add(reply.build());

        assertThat(run("job", "get", "count-up").out()).contains("single tasks restarted or left 3 times");
    }

    @Test
    void forcesACancelOnlyWithConsent() {
        assertThat(run("job", "cancel", "count-up", "--force").code()).isEqualTo(2);
        assertThat(typing("no\n", "job", "cancel", "count-up", "--force").code())
                .isEqualTo(1);
        assertThat(cluster.cancelled).isEmpty();
        assertThat(run("job", "cancel", "count-up", "--force", "--yes").code()).isZero();
        assertThat(cluster.cancelled.get(0).getForce()).isTrue();
    }

    @Test
    void freezesAndShowsIt() {
        cluster.replies.put(
                FreezeRequest.class,
                FreezeResponse.newBuilder()
                        .setMeta(ClusterMeta.newBuilder().setFrozenUntilMillis(NOW + 1_800_000))
                        .build());

        assertThat(run("cluster", "freeze", "--for", "30m").out()).startsWith("frozen until 14:44:20.000 UTC");
        assertThat(cluster.requested(FreezeRequest.class).getForMillis()).isEqualTo(1_800_000);
        cluster.frozenUntilMillis = NOW + 90_000;
        assertThat(run("cluster", "status").out()).contains("Frozen:", "1m30s left");
        cluster.idleMillis = 90_000;
        assertThat(run("cluster", "status").out()).doesNotContain("Frozen:");
        cluster.idleMillis = 0;
        assertThat(run("cluster", "unfreeze").code()).isZero();
        cluster.frozenUntilMillis = NOW - 1;
        assertThat(run("status").out()).doesNotContain("Frozen:");
    }

    @Test
    void showsTheConditionsOfANode() {
        Node.Builder node = Samples.node().toBuilder();
        node.getStatusBuilder()
                .addOversubscribed(
                        Oversubscription.newBuilder().setWhat("device 2").setHeld(1_000))
                .addQuarantined(Quarantine.newBuilder()
                        .setOrdinal(1)
                        .setReason("xid 79")
                        .setSinceMillis(NOW - 5_000))
                .addConditions(NodeCondition.newBuilder()
                        .setName("discovery/nvidia-smi")
                        .setReason("hangs")
                        .setSinceMillis(NOW - 7_000));
        node.getSpecBuilder()
                .addNics(Nic.newBuilder().setName("eth0").setBitsPerSecond(100_000_000_000L))
                .addCountables(Countable.newBuilder().setName("dongles").setAmount(2));
        cluster.replies.put(
                GetNodeRequest.class,
                GetNodeResponse.newBuilder()
                        .setNode(node)
                        .setUsage(Samples.usage())
                        .build());

        assertThat(run("node", "get", "node-a").out())
                .contains(
                        "READY,OVERSUBSCRIBED,QUARANTINED:1,CONDITIONS:1",
                        "device 2: 1 held of 0",
                        "device 1, 5s ago: xid 79",
                        "discovery/nvidia-smi, 7s ago: hangs",
                        "eth0 100.0 Gbit/s",
                        "dongles 2");
    }

    @Test
    void showsHowNodesAndTheirDevicesAreDoing() {
        Telemetry reading = Telemetry.newBuilder()
                .setLoadMilli(500)
                .setMemoryUsedBytes(8L << 30)
                .setTemperatureCelsius(64)
                .setPowerMilli(787)
                .addDevices(DeviceTelemetry.newBuilder()
                        .setOrdinal(3)
                        .setUseMilli(870)
                        .setMemoryUsedBytes(5L << 30)
                        .setTemperatureCelsius(64)
                        .setPowerWatts(551)
                        .setPowerLimitWatts(700)
                        .setClockMhz(1_980)
                        .setLinkBitsPerSecond(2_500_000_000L))
                .build();
        report(reading);

        assertThat(run("node", "top").out().lines().toList().get(1).split("\\s{2,}"))
                .containsExactly("node-a", "50%/50%", "8Gi", "0%/0%", "1", "87%/87%", "64/64 C", "79%/79%", "1", "2s");
        assertThat(run("node", "top", "node-a").out().lines().toList().get(4).split("\\s{2,}"))
                .containsExactly("3", "87%/87%", "5Gi", "64/64 C", "551 of 700 W", "1980 MHz", "2.5 Gbit/s", "0", "0");
        assertThat(run("node", "top", "-o", "json").out())
                .contains("\"memoryUsed\" : \"8Gi\"", "\"age\" : \"2s500ms\"");
        assertThat(run("topology", "show", "--live").out())
                .contains("device 3  use 87%, 5Gi in use, 64 C, 551 of 700 W");
    }

    @Test
    void showsLinksBetweenDevicesWhereSomethingIsKnownOfThem() {
        report(Telemetry.newBuilder()
                .addDevices(DeviceTelemetry.newBuilder()
                        .setDeviceLinkBitsPerSecond(410_500_000_000L)
                        .setDeviceLinkErrors(3))
                .addDevices(DeviceTelemetry.newBuilder().setOrdinal(1))
                .build());

        assertThat(run("node", "top", "node-a").out().lines().skip(3))
                .satisfiesExactly(
                        heading -> assertThat(heading).endsWith("DEVICE LINKS  LINK ERRORS"),
                        busy -> assertThat(busy).endsWith("410.5 Gbit/s  3"),
                        idle -> assertThat(idle).endsWith("-             0"));
        assertThat(run("topology", "show", "--live").out())
                .contains("device 0  use 0%, 0 in use, device links 410.5 Gbit/s, link errors 3");
    }

    @Test
    void showsMemoryBandwidthWhereItIsMeasured() {
        report(Telemetry.newBuilder()
                .setMemoryBandwidthBytesPerSecond(41_500_000_000L)
                .addDevices(DeviceTelemetry.newBuilder().setMemoryBandwidthMilli(0))
                .addDevices(DeviceTelemetry.newBuilder().setOrdinal(1))
                .build());
        assertThat(run("node", "top", "node-a").out())
                .contains("41.5/41.5 GB/s  0%/0%")
                .containsPattern("(?m)^0 .* 0%/0%$")
                .containsPattern("(?m)^1 .* -$");
        assertThat(run("node", "top", "-o", "json").out()).contains("\"memoryBandwidthMilli\" : 0");
    }

    @Test
    void saysWhichSharesAreEnforced() {
        Node.Builder node = Samples.node().toBuilder();
        node.getSpecBuilder()
                .clearDevices()
                .addDevices(Device.getDefaultInstance())
                .addDevicesBuilder()
                .setOrdinal(1);
        cluster.replies.put(
                GetNodeRequest.class, GetNodeResponse.newBuilder().setNode(node).build());
        assertThat(run("node", "get", "node-a").out()).containsPattern("Shares: +not known to be enforced");
        report(Telemetry.getDefaultInstance());
        assertThat(run("node", "get", "node-a").out()).containsPattern("Shares: +not enforced .0-1.");
        report(Telemetry.newBuilder()
                .addDevices(
                        DeviceTelemetry.newBuilder().setShareEnforcement(ShareEnforcement.SHARE_ENFORCEMENT_CUDA_MPS))
                .build());
        assertThat(run("node", "get", "node-a").out())
                .contains("enforced by CUDA MPS for new tasks, per process (0); not enforced (1)");
    }

    private void report(Telemetry reading) {
        cluster.replies.put(
                ListTelemetryRequest.class,
                ListTelemetryResponse.newBuilder()
                        .addNodes(NodeTelemetry.newBuilder()
                                .setNode("node-a")
                                .setAgeMillis(2_500)
                                .setLast(reading)
                                .setMean(reading)
                                .setMax(reading)
                                .setStrain(1))
                        .build());
    }

    @Test
    void aNodeWithoutTelemetryIsNamed() {
        assertThat(run("node", "top", "node-b").err())
                .contains("node: node-b (expected: a node whose agent has reported");
    }

    private List<String> changedBy(String verb, String... reasons) {
        ListNodesResponse.Builder rack = ListNodesResponse.newBuilder();
        for (int i = 0; i < reasons.length; i++) {
            Node.Builder node =
                    rack.addUsages(Samples.usage()).addNodesBuilder().setName("n" + i);
            node.getSpecBuilder().addDomainsBuilder().setLevel("rack").setName("r7");
            if (!reasons[i].isEmpty()) {
                node.getStatusBuilder().getCordonBuilder().setReason(reasons[i]);
            }
        }
        cluster.replies.put(ListNodesRequest.class, rack.build());
        cluster.requests.clear();
        assertThat(run(("node " + verb + " --domain r7").split(" ")).err()).contains("n1 stays closed", "fan");
        List<String> changed = new ArrayList<>();
        for (Object request : cluster.requests) {
            if (request instanceof CordonNodeRequest cordon) {
                changed.add(cordon.getName() + " " + cordon.getReason());
            } else if (request instanceof CordonNodesRequest cordon) {
                cordon.getNodesList().forEach(node -> changed.add(node + " " + cordon.getReason()));
            } else if (request instanceof UncordonNodesRequest uncordon) {
                changed.addAll(uncordon.getNodesList());
            }
        }
        return changed;
    }

    @Test
    void aNodeKeepsItsOwnCordonThroughTheMaintenanceOfItsRack() {
        assertThat(changedBy("cordon --reason fw", "", "fan", "")).containsExactly("n0 fw", "n2 fw");
        assertThat(changedBy("drain --reason fw", "", "fan", "")).containsExactly("n0 fw", "n2 fw", "n1 fan");
        assertThat(changedBy("undrain", "fw", "fan", "fw")).containsExactly("n0", "n2");
    }
}
