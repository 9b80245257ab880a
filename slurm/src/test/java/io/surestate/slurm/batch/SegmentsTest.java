package io.surestate.slurm.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.Topology;
import io.surestate.command.input.Submitter;
import io.surestate.command.script.Script;
import io.surestate.slurm.options.SlurmOptions;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests segments on the four nodes of {@link SbatchJobTest}. */
class SegmentsTest {
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private final Submitter submitter =
            new Submitter(environment, Path.of("/proj"), ZonedDateTime.parse("2027-01-01T00:00Z"), warnings::add);

    private final SbatchJobTest cluster = new SbatchJobTest();

    private void nodes(String model, String topologyLevel, String... names) {
        NodeSpec.Builder spec = NodeSpec.newBuilder();
        spec.addDevicesBuilder().setKind(DeviceKind.DEVICE_KIND_GPU).setModel(model);
        spec.addDomainsBuilder().setLevel(topologyLevel).setName("one");
        List.of(names).forEach(name -> cluster.hardware().put(name, spec.build()));
    }

    private TaskGroup group(SlurmOptions options) {
        return new SbatchJob(Script.of("job.sh", "#!/bin/sh\n"), options, submitter, cluster)
                .spec(List.of(), Map.of())
                .getGroups(0);
    }

    private TaskGroup sbatch(String options) {
        Script script = Script.of("job.sh", "#!/bin/sh\n#SBATCH " + options + "\n");
        return group(SbatchOptions.merge(script, new SlurmOptions(SbatchOptions.SBATCH), submitter));
    }

    private static List<String> variable(TaskGroup group) {
        return group.getEnvList().stream()
                .filter(variable -> variable.getName().equals("SLURM_JOB_SEGMENT_SIZE"))
                .map(EnvVar::getValue)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"nvlink, 4, 2, 2", "supernode, 4, 4, 4", "block, 4, 1, 1", "nvlink, 3, 16, 3"})
    void aSegmentIsASliceOfNodes(String topologyLevel, int nodes, int segment, int slice) {
        nodes("GB200", topologyLevel, "n1", "n2", "n3", "n4");
        TaskGroup group = sbatch("-N" + nodes + " --ntasks-per-node=4 --segment=" + segment);
        assertThat(group.getTopology())
                .isEqualTo(Topology.newBuilder()
                        .setSpread("node")
                        .setSliceTasks(slice)
                        .setSliceLevel(topologyLevel)
                        .build());
        assertThat(variable(group)).containsExactly(Integer.toString(segment));
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"3, divides the job's 4 nodes", "two, --segment"})
    void aSizeThatCannotBeIsRefused(String segment, String message) {
        nodes("GB200", "nvlink", "n1", "n2", "n3", "n4");
        assertThatThrownBy(() -> sbatch("-N4 --segment=" + segment)).hasMessageContaining(message);
    }

    @Test
    void onlyTheNodesThatTheJobCanGetCount() {
        nodes("GB200", "nvlink", "n1", "n2");
        nodes("H100", "rack", "n3", "n4");
        assertThat(sbatch("-N2 --segment=2 --gres=gpu:gb200:1").getTopology().getSliceTasks())
                .isEqualTo(2);
        assertThat(warnings).isEmpty();
        assertThat(sbatch("-N2 --segment=2 --gres=gpu:h100:1").getTopology().getSliceTasks())
                .isZero();
        assertThat(warnings).singleElement().asString().contains("in no NVLink domain or supernode");
    }

    @ParameterizedTest
    @CsvSource({
        "block, -N3, block",
        "block, -N4, ''",
        "block, -N1, ''",
        "block, -N3 --segment=1, ''",
        "block, '-N2 --nodelist=n3,n4', ''",
        "nvlink, -N2 --gres=gpu:1, ''",
        "supernode, -N2 --gres=gpu:1, ''"
    })
    void aJobThatFitsOneBlockWaitsForOne(String topologyLevel, String options, String within) {
        nodes("GB200", topologyLevel, "n1", "n2", "n3");
        nodes("GB200", "rack", "n4");
        assertThat(sbatch(options).getTopology().getWithin()).isEqualTo(within);
    }

    @Test
    void aJobIsNotKeptFromAKindOfNodeWithoutBlocks() {
        nodes("GB200", "block", "n1", "n2");
        nodes("H100", "rack", "n3", "n4");
        assertThat(sbatch("-N2 --gres=gpu:1").getTopology().getWithin()).isEmpty();
        assertThat(sbatch("-N2 --gres=gpu:gb200:1").getTopology().getWithin()).isEqualTo("block");
    }

    @Test
    void anExclusiveBlockIsNotIgnoredSilently() {
        assertThat(sbatch("-N2 --exclusive=topo").getExclusive()).isTrue();
        assertThat(warnings).singleElement().asString().contains("--exclusive=topo", "other jobs");
    }

    @Test
    void withoutSuchALevelAnySizeRuns() {
        assertThat(sbatch("-N4 --segment=3").getTopology().getSliceTasks()).isZero();
        assertThat(warnings).singleElement().asString().contains("--segment is ignored");
    }

    @Test
    void eachCommandHasItsVariable() {
        nodes("GB200", "nvlink", "n1", "n2", "n3", "n4");
        environment.putAll(Map.of("SBATCH_SEGMENT_SIZE", "1", "SALLOC_SEGMENT_SIZE", "2", "SRUN_SEGMENT_SIZE", "4"));
        SlurmOptions srun = SbatchOptions.SRUN.parse(List.of("-N4"));
        SbatchOptions.completeForSrun(srun, submitter);
        SlurmOptions salloc = SbatchOptions.mergeForSalloc(SbatchOptions.SALLOC.parse(List.of("-N4")), submitter);
        assertThat(List.of(sbatch("-N4 --segment=4"), group(salloc), group(srun)))
                .extracting(group -> group.getTopology().getSliceTasks())
                .containsExactly(1, 2, 4);

        environment.put("SBATCH_SEGMENT_SIZE", "");
        assertThat(variable(sbatch("-N4"))).isEmpty();
    }
}
