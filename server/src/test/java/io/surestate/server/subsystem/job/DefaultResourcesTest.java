package io.surestate.server.subsystem.job;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.surestate.api.BatchSupervisor;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.DeviceHealth;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.PutResources;
import io.surestate.log.v1.SubmitJob;
import io.surestate.scheduler.DefaultScheduler;
import io.surestate.server.fixture.BatchCluster;
import io.surestate.server.subsystem.scheduling.Feasibility;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.Inventory;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultResourcesTest {
    private final BatchCluster cluster = new BatchCluster();
    private final Feasibility feasibility = new Feasibility(DefaultScheduler.probing());
    private final NodeShareCache shares = new NodeShareCache();

    private void node(String name, int cores, long gibibytes, int gpus, String model) {
        cluster.node(name, cores, spec -> {
            spec.setMemoryBytes(gibibytes << 30).getNumaBuilder(0).setMemoryBytes(gibibytes << 30);
            IntStream.range(0, gpus)
                    .forEach(ordinal -> spec.addDevicesBuilder()
                            .setOrdinal(ordinal)
                            .setKind(DeviceKind.DEVICE_KIND_GPU)
                            .setModel(model)
                            .setHealth(DeviceHealth.DEVICE_HEALTH_HEALTHY));
        });
    }

    private void put(String resource) throws TextFormat.ParseException {
        assertThat(cluster.run(Envelope.newBuilder()
                                .setPutResources(PutResources.newBuilder()
                                        .addResources(TextFormat.parse(resource, ConfigResource.class))))
                        .getRejected()
                        .getMessage())
                .isEmpty();
    }

    /** Completes a job whose only group has these fields, in the text format of protobuf. */
    private Job completed(String tenant, String group) throws TextFormat.ParseException {
        TaskGroup.Builder main = TaskGroup.newBuilder().setName("main").setCount(1);
        main.mergeFrom(TextFormat.parse(group, TaskGroup.class)).addCommand("true");
        Job.Builder job = Job.newBuilder().setName("of-" + tenant);
        job.getSpecBuilder().addGroups(main);
        ClusterState state = cluster.view().state();
        Job admitted = JobSubmissions.admit(job.build(), tenant, "anonymous");
        Job classed = DefaultResources.beforeLearning(
                state, feasibility, shares, admitted, sized -> JobSubmissions.withDefaults(state, sized));
        return DefaultResources.afterLearning(state, feasibility, shares, classed);
    }

    private String size(String group) throws TextFormat.ParseException {
        Resources got = completed("default", group).getSpec().getGroups(0).getResources();
        return got.getCpuMillicores() + (got.getCpuBurst() ? "m+ " : "m ") + (got.getMemoryBytes() >> 20) + "Mi";
    }

    private static String gpus(String request) {
        return "resources {devices {kind: DEVICE_KIND_GPU " + request + "}}";
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                                                | 100m+ 1024Mi
            resources {cpu_millicores: 2500}                                                  | 2500m 3072Mi
            resources {memory_bytes: 1048576}                                                 | 100m+ 1Mi
            resources {auto: AUTO_SIZE_CPU}                                                   | 100m+ 1024Mi
            resources {devices {kind: DEVICE_KIND_GPU count: 1}}                              | 12000m 65536Mi
            resources {devices {kind: DEVICE_KIND_GPU count: 8}}                              | 100000m 524288Mi
            resources {devices {kind: DEVICE_KIND_GPU count: 1 share_milli: 50}}              | 625m+ 3276Mi
            resources {cpu_millicores: 1000 devices {kind: DEVICE_KIND_GPU count: 2}}         | 1000m 131072Mi
            resources {devices {kind: DEVICE_KIND_GPU count: 2 model: "not yet"}}             | 2000m 2048Mi
            """)
    void whatAJobLeavesOutGetsADefault(String group, String expected) throws Exception {
        node("n1", 100, 512, 8, "H100");

        assertThat(size(group)).isEqualTo(expected);
    }

    @Test
    void theShareIsThatOfTheNodesThatTheJobCouldGet() throws Exception {
        node("big", 96, 512, 8, "H100");
        node("small", 16, 64, 4, "T4");
        node("plain", 4, 2, 0, "");

        assertThat(size(gpus("count: 1"))).isEqualTo("4000m 16384Mi");
        assertThat(size(gpus("count: 1 model: 'H100'"))).isEqualTo("12000m 65536Mi");
        assertThat(size(gpus("count: 6"))).isEqualTo("72000m 393216Mi");
        assertThat(size(gpus("count: 1") + " node_selector: 'name=big'")).isEqualTo("12000m 65536Mi");
        assertThat(size("")).isEqualTo("100m+ 512Mi");

        put("jobclass {name: 'large' is_default: true nodes: 'big'}");
        assertThat(size(gpus("count: 1"))).isEqualTo("12000m 65536Mi");
        put("jobclass {name: 'large' is_default: true nodes: 'big' default_memory_per_cpu_bytes: 2147483648}");
        assertThat(size(gpus("count: 1"))).isEqualTo("12000m 24576Mi");
    }

    @Test
    void theShareFollowsNodesThatComeAndChange() throws Exception {
        node("n1", 96, 512, 8, "H100");
        assertThat(size(gpus("count: 1"))).isEqualTo("12000m 65536Mi");
        node("n2", 64, 512, 8, "H100");
        assertThat(size(gpus("count: 1"))).isEqualTo("8000m 65536Mi");
        node("n1", 96, 256, 8, "H100");
        assertThat(size(gpus("count: 1"))).isEqualTo("8000m 32768Mi");
    }

    @Test
    void jobsThatStartLeaveTheSharesKnown() {
        node("n1", 96, 512, 8, "H100");
        Inventory before = cluster.view().state().inventory();

        cluster.submit("job", job -> {});

        assertThat(cluster.running()).containsExactly("job");
        assertThat(cluster.view().state().inventory()).isSameAs(before);
    }

    @Test
    void aDefaultNeverKeepsAJobFromALaptop() throws Exception {
        node("laptop", 2, 4, 0, "");

        assertThat(size("count: 4")).isEqualTo("100m+ 1024Mi");
        assertThat(size("count: 8")).isEqualTo("100m+ 512Mi");
        assertThat(size("count: 50")).isEqualTo("25m+ 64Mi");
    }

    @Test
    void aDefaultStaysWithinQuotasAndClasses() throws Exception {
        node("n1", 96, 512, 8, "H100");

        put("jobclass {name: 'narrow' qos: true is_default: true max_job {amounts {cpu_millicores: 8000}}}");
        assertThat(size(gpus("count: 1"))).isEqualTo("6000m 65536Mi");

        put("tenant {name: 'default' weight: 1 max {memory_bytes: 268435456}}");
        assertThat(size("")).isEqualTo("100m+ 256Mi");
    }

    @Test
    void eachTaskOfABatchScriptGetsAWholeCore() throws Exception {
        node("n1", 4, 4, 8, "H100");
        String script = " command: ['" + BatchSupervisor.PROGRAM + "', 'tasks=%d', '--']";

        assertThat(size(gpus("count: 1") + script.formatted(1))).isEqualTo("1000m 512Mi");
        assertThat(size(gpus("count: 1") + script.formatted(3))).isEqualTo("3000m 512Mi");
    }

    @Test
    void aJobWithoutResourcesStaysOffAnExclusiveNode() throws Exception {
        node("n1", 2, 4, 0, "");
        cluster.submit("other", "exclusive", spec -> spec.getGroupsBuilder(0).setExclusive(true));

        cluster.run(Envelope.newBuilder().setSubmitJob(SubmitJob.newBuilder().setJob(completed("default", ""))));
        cluster.advanceSeconds(5);
        assertThat(cluster.running()).containsExactly("exclusive");

        cluster.succeed("exclusive");
        cluster.advanceSeconds(5);
        assertThat(cluster.running()).containsExactly("of-default");
    }
}
