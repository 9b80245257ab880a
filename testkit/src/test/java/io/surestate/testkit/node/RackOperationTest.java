package io.surestate.testkit.node;

import static io.surestate.testkit.node.SimulatedRacks.TRAYS;
import static io.surestate.testkit.node.SimulatedRacks.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.NodeState;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.http.Http;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Operates simulated racks by their short names, with the commands and metrics that an operator has. */
@Tag("operations")
class RackOperationTest {
    private static final String PART_OF_ID = "0000-0000";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private SimulatedRacks racks;
    private InProcessSsctl ssctl;

    @BeforeEach
    void twoRacks() throws IOException {
        racks = new SimulatedRacks(directory);
        racks.start(2);
        ssctl = new InProcessSsctl(
                directory, Map.of("SSCTL_SERVER", racks.layout.endpoint(0).toString()));
        ssctl.succeed("node label fake-00003 surestate.io/nvlink-name=r1");
    }

    @AfterEach
    void stop() {
        racks.close();
    }

    private void run(Job.Builder job) {
        racks.api.submit(job.build());
        eventually(() -> assertThat(
                        racks.api.job(job.getName()).getJob().getStatus().getPhase())
                .isEqualTo(JobPhase.JOB_PHASE_RUNNING));
    }

    private static Job.Builder wholeRack(String name) {
        Job.Builder job = SimulatedRacks.job(name, TRAYS, 4);
        job.getSpecBuilder().getGroupsBuilder(0).getTopologyBuilder().setWithin("nvlink");
        return job;
    }

    private static Job.Builder on(String node, String name) {
        Job.Builder job = SimulatedRacks.job(name, 1, 1);
        job.getSpecBuilder().setTimeLimitMillis(3_600_000).getGroupsBuilder(0).addNodeSelector("name=" + node);
        return job;
    }

    private List<String> metric(String name) {
        return new Http(racks.layout, 0, "")
                .get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("surestate_cluster_" + name + "{"))
                .toList();
    }

    @Test
    void commandsShowAndAcceptShortNames() {
        Job.Builder train = wholeRack("train");
        train.getSpecBuilder().getSavesStateBuilder();
        run(train);
        ssctl.succeed("reservation create pump --domain r1 --start 2099-01-01T00:00:00Z --duration 1h");
        for (String command : List.of(
                "topology show", "topology show --summary", "get nodes", "get node fake-00001", "get job train")) {
            assertThat(ssctl.succeed(command))
                    .as(command)
                    .contains("nvlink=r1")
                    .containsPattern("(?i)due for service|service due")
                    .doesNotContain(PART_OF_ID);
        }
        assertThat(ssctl.succeed("topology show --summary -o json")).contains(PART_OF_ID, "\"r1\"", "\"pump\"");
        assertThat(metric("domain_name").get(0)).contains(PART_OF_ID, "name=\"r1\"");
        assertThat(ssctl.run("apply -f -", "budget: {name: feed, domain: {nvlink: r1}, limit: 1000kW}")
                        .exitCode())
                .isZero();
        assertThat(ssctl.succeed("get budget feed -o json"))
                .contains(SimulatedRacks.domain(racks.nodes().get(0)));

        assertThat(ssctl.succeed("node drain --domain r1 --wait"))
                .isEqualTo("r1 (18 nodes) is drained: nothing is left on it\n");
        assertThat(ssctl.succeed("node drain --domain nvl-fake-00018"))
                .startsWith(
                        "nvl-fake-00018 (18 nodes) is draining; 18 allocations are left on fake-[00018-00035]: job train")
                .hasLineCount(1);
        assertThat(ssctl.succeed("node undrain --domain r1,nvl-fake-00018"))
                .startsWith("r1,nvl-fake-00018 (36 nodes) is no longer drained")
                .hasLineCount(1);
    }

    private List<String> cordoned() {
        return racks.nodes().stream()
                .filter(node -> node.getStatus().hasCordon())
                .map(Node::getName)
                .toList();
    }

    @Test
    void eachOwnerRemovesOnlyItsOwnClosure() {
        ssctl.succeed("node cordon fake-00001 --reason gpu");
        ssctl.succeed("node drain fake-00002 --owner burn-in --reason test");
        ssctl.succeed("node drain --domain r1 --reason firmware");

        assertThat(ssctl.succeed("get node fake-00001"))
                .containsPattern("Cordoned: .*: gpu; until ssctl node uncordon fake-00001\n")
                .containsPattern(
                        "Draining: .* with nvlink=r1: firmware; until ssctl node undrain --domain nvlink=r1\n");
        assertThat(ssctl.succeed("slurm scontrol show node fake-00001")).contains("Reason=gpu; firmware");
        assertThat(ssctl.run("slurm scontrol update NodeName=fake-00004 State=RESUME")
                        .err())
                .contains("fake-00004 stays drained until ssctl node undrain --domain ");
        assertThat(ssctl.succeed("node undrain fake-00005")).contains("stays cordoned until");
        assertThat(ssctl.succeed("node undrain fake-00006 --owner r1")).contains("is no longer drained");
        assertThat(cordoned()).hasSize(TRAYS - 1);

        assertThat(ssctl.succeed("node undrain --domain r1"))
                .contains("fake-00001 stays cordoned until ssctl node uncordon fake-00001 (gpu)");
        assertThat(cordoned()).containsExactly("fake-00001", "fake-00002");
        ssctl.succeed("node undrain fake-00002 --owner burn-in");
        ssctl.succeed("slurm scontrol update NodeName=fake-00001 State=RESUME");
        assertThat(cordoned()).isEmpty();
    }

    private void moveToClique(int trays, int clique) throws IOException {
        for (int tray = 0; tray < trays; tray++) {
            racks.set(tray, "clique " + clique);
        }
        eventually(() -> assertThat(racks.nodes().subList(0, trays))
                .extracting(SimulatedRacks::domain)
                .allMatch(domain -> domain.endsWith("." + clique)));
    }

    @Test
    void theDrainOfADomainCanEndAfterItsNodesHaveChangedTheirClique() throws IOException {
        ssctl.succeed("node drain --domain-of fake-00017");
        moveToClique(2, 1);
        ssctl.succeed("node undrain --domain-of fake-00017");
        assertThat(cordoned()).isEmpty();

        ssctl.succeed("node drain --domain-of fake-00000 --reason cable");
        moveToClique(TRAYS, 2);
        String advice = ssctl.succeed("node undrain --domain-of fake-00000");
        assertThat(cordoned()).containsExactly("fake-00000", "fake-00001");

        ssctl.succeed(advice.replaceFirst("(?s).* until ssctl (.*) \\(cable\\).*", "$1"));
        assertThat(cordoned()).isEmpty();
    }

    @Test
    void aDeadRackIsReportedAndFencedAsOne() throws IOException {
        run(on("fake-00001", "earlier"));
        ssctl.succeed("job cancel earlier");
        eventually(() -> assertThat(racks.allocations()).isEmpty());
        run(on("fake-00002", "victim"));
        run(on("fake-00020", "elsewhere"));
        String fence = "node fence --domain r1 --powered-off --confirm r1";
        for (int tray = 0; tray < TRAYS - 1; tray++) {
            racks.switchOff(tray);
        }
        eventually(() -> assertThat(racks.nodes().subList(0, TRAYS - 1))
                .allMatch(node -> node.getStatus().getState() == NodeState.NODE_STATE_LOST));
        assertThat(ssctl.run(fence).err()).contains("fake-00017: READY");
        assertThat(racks.nodes()).allMatch(node -> node.getStatus().getFencedMillis() == 0);

        racks.switchOff(TRAYS - 1);
        eventually(() -> assertThat(metric("domain_lost_node")).hasSize(TRAYS));
        assertThat(metric("domain_lost_job")).singleElement().asString().contains("\"victim\"", "name=\"r1\"");
        assertThat(ssctl.run("doctor").out())
                .contains("domain r1 has lost 18 of 18 nodes", "node fence --domain r1")
                .doesNotContain("suspected or lost");
        assertThat(ssctl.run("node fence --domain r1 --powered-off --confirm fake-00000")
                        .exitCode())
                .isEqualTo(2);
        assertThat(ssctl.succeed("node fence fake-[00000-00001] --powered-off --confirm fake-[00000-00001]"))
                .startsWith("fake-[00000-00001] (2 nodes) fenced");
        assertThat(ssctl.succeed(fence)).startsWith("r1 (18 nodes) fenced").hasLineCount(1);
        assertThat(racks.nodes())
                .filteredOn(node -> node.getStatus().getFencedMillis() != 0)
                .hasSize(TRAYS);
        assertThat(metric("domain_lost_node")).isEmpty();
    }

    @Test
    void listsOfNodesSayWhatTakesNoTasks() throws IOException {
        racks.set(20, "no-partition");
        racks.set(21, "fault");
        eventually(() -> assertThat(ssctl.succeed("slurm sinfo -R")).containsPattern("quarantined: .* fake-00021"));
        eventually(() -> assertThat(ssctl.succeed("get nodes")).containsPattern("fake-00020 .* 0 of 4 "));

        racks.set(21, "");
        eventually(() -> assertThat(racks.nodes().get(21).getStatus().getQuarantinedList())
                .isEmpty());
        racks.set(21, "gpu 2 fault");
        eventually(() -> assertThat(racks.nodes().get(21).getStatus().getQuarantinedList())
                .hasSize(1));
        assertThat(ssctl.succeed("slurm sinfo -R")).doesNotContain("fake-00021");
        racks.set(21, "");
        eventually(() -> assertThat(ssctl.succeed("get node fake-00021")).contains("its probation"));
        assertThat(ssctl.succeed("node uncordon fake-00021")).contains("the probation of device 2 has ended");
        assertThat(ssctl.succeed("node uncordon fake-00021")).doesNotContain("probation");

        run(on("fake-00000", "small"));
        racks.api.submit(wholeRack("large").build());
        eventually(() ->
                assertThat(ssctl.succeed("slurm sinfo -h -t plnd -o %T/%N")).isEqualTo("planned/fake-[00001-00017]\n"));
        assertThat(ssctl.succeed("job explain large"))
                .contains("the best being nvlink=")
                .doesNotContain(PART_OF_ID);
    }
}
