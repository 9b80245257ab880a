package io.surestate.slurm.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.JobNumbers;
import io.surestate.api.SlurmMail;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.EnvVar;
import io.surestate.api.v1.JobArray;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeUsage;
import io.surestate.api.v1.Notification;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.CliException;
import io.surestate.command.input.Submitter;
import io.surestate.command.script.Script;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests translations for four nodes with 16 cores, 8 GiB and 8 GPUs each. */
class SbatchJobTest implements SbatchJob.ClusterFacts {
    private final List<String> warnings = new ArrayList<>();
    private final Map<String, String> environment = new HashMap<>();
    private final Map<String, NodeSpec> hardware = new HashMap<>(Map.of(
            "n1",
            NodeSpec.newBuilder()
                    .addDevices(Device.newBuilder().setKind(DeviceKind.DEVICE_KIND_GPU))
                    .build()));

    @Override
    public Map<String, NodeUsage> nodes() {
        NodeUsage node = NodeUsage.newBuilder()
                .setCpuMillicoresTotal(16_000)
                .setMemoryBytesTotal(8L << 30)
                .setDevicesTotal(8)
                .build();
        return Map.of("n1", node, "n2", node, "n3", node, "n4", node);
    }

    @Override
    public Map<String, NodeSpec> hardware() {
        return hardware;
    }

    @Override
    public Set<String> pools() {
        return Set.of("small");
    }

    @Test
    void aPartitionThatIsAPoolPlacesTheJob() {
        assertThat(translate("#SBATCH -p small").getPoolsList()).containsExactly("small");
        assertThatThrownBy(() -> translate("#SBATCH -p small,unknown"))
                .hasMessageContainingAll("--partition", "unknown");
        assertThat(translate("#SBATCH -p small,all").getPoolsList()).isEmpty();
    }

    @Test
    void portsThatCannotBeReservedAreIgnoredWithAWarning() {
        for (String count : List.of("257", "99999999999", "many")) {
            warnings.clear();
            assertThat(translate("#SBATCH --resv-ports=" + count).getPortsList())
                    .isEmpty();
            assertThat(warnings).singleElement().asString().contains("ignored", count, "up to 256");
        }
    }

    @Test
    void reservesNamedAndNumberedPorts() {
        assertThat(translate("#SBATCH --ports=gcs,http --resv-ports=1").getPortsList())
                .containsExactly("gcs", "http", "resv-0");
        assertThat(translate("#SBATCH -N1 -n2 --resv-ports").getPortsList()).hasSize(3);
        assertThat(translate("#SBATCH --resv-ports=0").getPortsList()).isEmpty();
        assertThat(translate("#SBATCH --resv-ports=256").getPortsList()).hasSize(256);
        assertThat(translate("#SBATCH --ports=a,a").getPortsList()).containsExactly("a", "a");
        assertThat(warnings).isEmpty();
    }

    @Test
    void theDataSetsOfSeveralLinesAddUp() {
        String lines = "#SBATCH --data-set=a=/m/a@1\n#SBATCH -J other\n#SBATCH --data-set=b=b@2 --data-set=c=/m/c@3";

        assertThat(translate(lines).getGroups(0).getDataSetsList())
                .extracting(one -> one.getName() + " " + one.getPath() + " " + one.getVersion())
                .containsExactly("a /m/a 1", "b /proj/b 2", "c /m/c 3");
        assertThat(translate(lines, "--data-set=d=/m/d@4").getGroups(0).getDataSetsList())
                .extracting(one -> one.getName())
                .containsExactly("d");
    }

    @ParameterizedTest
    @ValueSource(strings = {"~/model", "~", "~ann/model", "s3://bucket/model", "hf://org/model"})
    void aDataSetThatNoNodeCouldOpenIsRefused(String path) {

        assertThatThrownBy(() -> translate("#SBATCH --data-set=w=" + path + "@1"))
                .hasMessageContaining(path)
                .hasMessageContaining("a path on shared storage");
    }

    private JobSpec translate(String lines, String... commandLine) {
        Submitter submitter =
                new Submitter(environment, Path.of("/proj"), ZonedDateTime.parse("2027-01-01T00:00Z"), warnings::add);
        Script script = Script.of("job.sh", "#!/bin/bash\n" + lines + "\n");
        return new SbatchJob(
                        script,
                        SbatchOptions.merge(script, SbatchOptions.SBATCH.parse(List.of(commandLine)), submitter),
                        submitter,
                        this)
                .spec(List.of(), Map.of());
    }

    private static Map<String, String> variables(JobSpec spec) {
        return spec.getGroups(0).getEnvList().stream().collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue));
    }

    private static int gpus(JobSpec spec) {
        return spec.getGroups(0).getResources().getDevicesList().stream()
                .mapToInt(DeviceRequest::getCount)
                .sum();
    }

    /** An amount of 0 is left to the servers. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    -J plain                                    | 1        | 1  | 0    | 0
    -N2 --ntasks-per-node 4 -c2 --mem=4gb       | 4(x2)    | 8  | 4096 | 0
    -n 40 --mem-per-cpu=100                     | 14,13(x2)| 14 | 1400 | 0
    -n 8 --tasks-per-node=4 --mem=1M            | 4(x2)    | 4  | 256  | 0
    -N 4 -n 2                                   | 1(x2)    | 1  | 0    | 0
    -N 1-4 -n 32                                | 16(x2)   | 16 | 0    | 0
    -w n[1-3]                                   | 1(x3)    | 1  | 0    | 0
    --gres=gpu                                  | 1        | 0  | 0    | 1
    --gres=gpu:v100                             | 1        | 0  | 0    | 1
    --gres gpu:3090:2,scratch:10                | 1        | 0  | 0    | 2
    --gres=gpu:0                                | 1        | 1  | 0    | 0
    -G 16 --cpus-per-gpu=2 --mem-per-gpu=1G     | 1(x2)    | 16 | 8192 | 8
    -N2 --gpus-per-node=a100:4 --ntasks-per-gpu=1 | 4(x2)  | 0  | 0    | 4
    -n 12 --gpus-per-task=1                     | 6(x2)    | 0  | 0    | 6
    --gpus=4 --gpus-per-task=2 --cpus-per-t=3   | 2        | 6  | 0    | 4
    """)
    void computesEachNodesShare(String options, String tasks, long cpus, long mebibytes, int gpus) {
        JobSpec spec = translate("#SBATCH " + options);

        assertThat(variables(spec)).containsEntry("SLURM_TASKS_PER_NODE", tasks);
        assertThat(spec.getGroups(0).getCount())
                .isEqualTo(TaskCounts.parse(tasks).size());
        assertThat(spec.getGroups(0).getResources())
                .extracting(Resources::getCpuMillicores, Resources::getMemoryBytes)
                .containsExactly(cpus * 1_000, mebibytes << 20);
        assertThat(gpus(spec)).isEqualTo(gpus);
        assertThat(warnings).isEmpty();
    }

    @Test
    void aSignalWithoutATimeWarnsOfTheLimitThatThePartitionGives() {
        assertThat(translate("#SBATCH --signal=B:USR1@90").getTimeLimitSignal().getBeforeMillis())
                .isEqualTo(90_000);
        assertThat(warnings).isEmpty();
    }

    @Test
    void translatesAScriptAsPeopleWriteIt() {
        JobSpec spec = translate("""
    #SBATCH -J "große Läufe #2"   # don't rename
    #SBATCH\t-t 2-12 --mem=0 --gres=gpu:h100:8 -N 2#two
    ##SBATCH --qos=debug
    #SBATCH -a 0-9%2 -o out/%x.log -e err.log -D ../run --requeue --signal=B:SIGTERM@90 -H --nice=7
    #SBATCH -C "(ib|roce)&ssd" -x n[4-9] -p all --mail-type=END -d afterok:255:100000000002_3,singleton
    """);

        TaskGroup group = spec.getGroups(0);
        assertThat(variables(spec)).containsEntry("SLURM_JOB_NAME", "große Läufe #2");
        assertThat(spec.getTimeLimitMillis()).isEqualTo(Duration.ofHours(60).toMillis());
        assertThat(List.of(group.getExclusive(), group.getLeader(), spec.getHeld()))
                .containsOnly(true);
        assertThat(List.of(group.getOutput(), group.getError(), group.getWorkingDir(), group.getSubmitDir()))
                .containsExactly("out/%x.log", "err.log", "/run", "/proj");
        assertThat(group.getNodeSelectorList()).containsExactly("ib|roce", "ssd", "name!=n4", "h100");
        assertThat(spec.getArray())
                .isEqualTo(
                        JobArray.newBuilder().setIndices("0-9").setMaxRunning(2).build());
        assertThat(spec.getOnLeaseEnd()).isEqualTo(LeaseEnd.LEASE_END_STOP);
        assertThat(spec.getPriority()).isEqualTo(-7);
        assertThat(spec.getTimeLimitSignal().getBeforeMillis()).isEqualTo(90_000);
        assertThat(group.getCommandList()).contains("signal=B:TERM");
        assertThat(spec.getDependencies().getAfterOkList())
                .containsExactly("00000000000000ff-000000", "0000000000000001-000001_3")
                .map(JobNumbers::of)
                .containsExactly("255", "100000000002_3");
        assertThat(spec.getDependencies().getSingleton()).isTrue();

        assertThat(spec.getPoolsList()).isEmpty();
        assertThat(SlurmMail.requested(spec)).extracting(Notification::getUrl).containsExactly("mailto:");
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  #SBATCH -N 2",
                "# SBATCH -N 2",
                "#SBTACH -N 2",
                "#sbatch -N 2",
                "#!SBATCH -N 2",
                "SBATCH -N 2",
                "set -e\n#SBATCH -N 2",
                "#PBS -l nodes=2"
            })
    void warnsOfLinesThatOnlyLookLikeOptions(String lines) {
        assertThat(translate(lines).getGroups(0).getCount()).isOne();
        assertThat(warnings).singleElement().asString().contains("job.sh, line ", "ignored, because");
    }

    @Test
    void commentsAndCallsOfSbatchAreNotSuspect() {
        assertThat(translate("#   sbatch -N 4 job.sh\n\n  # remark\n#SBATCH -N 2\nsbatch -N 3 next.sh\nwatch -n 1 ls")
                        .getGroups(0)
                        .getCount())
                .isEqualTo(2);
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--ntask-per-node=2|did you mean --ntasks-per-node",
                "--cpus=2|ambiguous",
                "--nodes=$N|a number",
                "--time=<hours>|HH:MM:SS",
                "--mem = 4G|an option",
                "-p a long remark|# before a comment",
                "hetjob -N2|an option",
                "--array=a,b|indices",
                "-d afterok:|TYPE:JOB",
                "-C ib*2|without counts",
                "--signal=LOUD|B:USR1",
                "-c 0|from 1",
                "--gres=gpu:|gpu:2",
                "-J|no value"
            })
    void refusesMistakesWithTheirLine(String options, String advice) {
        assertThatThrownBy(() -> translate("\n#SBATCH " + options))
                .isInstanceOf(CliException.class)
                .hasMessageContainingAll("job.sh, line 3", advice);
    }

    @Test
    void theCommandLineWinsOverVariablesAndTheseOverTheScript() {
        environment.putAll(Map.of("SBATCH_TIMELIMIT", "2", "SBATCH_JOB_NAME", "variable"));

        JobSpec spec = translate("#SBATCH -t 1 -J script --mem-per-cpu=2G --gres=gpu:8", "-Jline", "--mem=1G", "-G1");

        assertThat(spec.getTimeLimitMillis()).isEqualTo(120_000);
        assertThat(variables(spec))
                .containsEntry("SLURM_JOB_NAME", "line")
                .containsEntry("SLURM_MEM_PER_NODE", "1024")
                .doesNotContainKey("SLURM_MEM_PER_CPU");
        assertThat(gpus(spec)).isOne();
    }

    @Test
    void exportsTheEnvironmentWithoutCredentials() {
        environment.putAll(Map.of(
                "DATA",
                "/d",
                "SSCTL_TOKEN",
                "hidden-1",
                "SORT_KEY",
                "name",
                "SSCTL_KEY",
                "/hidden",
                "SSH_PORT",
                "22",
                "HF_TOKEN",
                "hf_2",
                "DB",
                "pg://me:pw@db",
                "SLURM_JOB_ID",
                "hidden"));

        JobSpec spec = translate("");

        assertThat(variables(spec))
                .containsAllEntriesOf(Map.of(
                        "DATA", "/d", "SORT_KEY", "name", "SSH_PORT", "22", "HF_TOKEN", "hf_2", "DB", "pg://me:pw@db"));
        assertThat(spec.toString()).doesNotContain("hidden");
        assertThat(warnings).isEmpty();
        assertThat(variables(translate("", "--export=ALL,A=b"))).containsKeys("DATA", "HF_TOKEN", "A");
        assertThat(variables(translate("", "--export=NONE"))).doesNotContainKey("DATA");
    }

    @Test
    void refusesAnArgumentThatHasLostBytes() {
        assertThatThrownBy(() -> translate("", "--export=ALL,LATIN=caf\uFFFD"))
                .hasMessageContainingAll("LATIN", "UTF-8");
    }

    @Test
    void exportReplacesAVariableThatIsNotUtf8() {
        environment.put(
                "SURESTATE_CALLER_FUNCTIONS",
                Base64.getEncoder().encodeToString("A=caf\u00e9".getBytes(StandardCharsets.ISO_8859_1)));

        assertThat(variables(translate(""))).containsKey("SLURM_ENCODED_41").doesNotContainKey("A");
        assertThat(variables(translate("", "--export=ALL,A=tea")))
                .containsEntry("A", "tea")
                .doesNotContainKey("SLURM_ENCODED_41");
    }

    @Test
    void anEnvironmentThatIsTooLargeNamesTheWayOut() {
        environment.put("LARGE", "x".repeat(JobLimits.ENV_CHARS_MAX));
        assertThatThrownBy(() -> translate("")).hasMessageContaining("--export");
        environment.remove("LARGE");
        IntStream.range(0, JobLimits.ENV_PER_GROUP_MAX).forEach(number -> environment.put("V" + number, ""));
        assertThatThrownBy(() -> translate("")).hasMessageContaining("--export");
        assertThat(variables(translate("", "--export=V7"))).containsKey("V7");
    }

    @Test
    void warnsOfAUmaskThatIsNotOctal() {
        environment.put("SLURM_UMASK", "027");
        translate("");
        assertThat(warnings).isEmpty();

        translate("", "--export=ALL,SLURM_UMASK=8");
        environment.put("SLURM_UMASK", "999");
        translate("");
        assertThat(warnings).hasSize(2).allMatch(warning -> warning.contains("SLURM_UMASK"));
    }

    @Test
    void warnsOfVariablesThatExcludeEachOther() {
        environment.putAll(Map.of("SBATCH_MEM_PER_NODE", "1G", "SBATCH_MEM_PER_CPU", "1G"));
        translate("");
        assertThat(warnings).containsExactly("--mem is ignored, because --mem-per-cpu excludes it");
    }

    @ParameterizedTest
    @ValueSource(strings = {"absent", "empty", "."})
    void aHostFileWithoutHostsIsIgnored(String name, @TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("empty"), "# none\r\n\r\n");
        environment.put("SLURM_HOSTFILE", directory + "/" + name);
        translate("");
        assertThat(warnings).singleElement().asString().contains("ignored: SLURM_HOSTFILE");
    }

    @Test
    void anArbitraryDistributionNeedsHosts() {
        assertThatThrownBy(() -> translate("#SBATCH -m arbitrary -w ''")).hasMessageContaining("a host for each task");
    }

    @Test
    void anEmptyVariableReplacesNoOtherSize() {
        environment.putAll(Map.of("SBATCH_MEM_PER_NODE", "300M", "SBATCH_MEM_PER_CPU", ""));
        assertThat(translate("").getGroups(0).getResources().getMemoryBytes()).isEqualTo(300L << 20);
    }

    @Test
    void aDependencyMayHaveAPaddedIndex() {
        assertThat(translate("", "-d", "afterok:010_007:10_000:sweep_070")
                        .getDependencies()
                        .getAfterOkList())
                .containsExactly(JobNumbers.toUid("10") + "_7", JobNumbers.toUid("10") + "_0", "sweep_70");
    }

    @Test
    void warnsOfOptionsOfTheScriptThatExcludeEachOther() {
        translate("#SBATCH --mem-per-cpu=1G", "--mem=3G");
        assertThat(warnings).isEmpty();
        translate("#SBATCH --mem-per-cpu=1G --mem=3G");
        assertThat(warnings).containsExactly("--mem-per-cpu is ignored, because --mem excludes it");
    }

    @ParameterizedTest
    @CsvSource({
        "--exclusive,true",
        "--exclusive --gpus=1,true",
        "--exclusive=user,false",
        "--exclusive=MCS,false",
        "--mem=0,false"
    })
    void exclusiveAsksForAllDevices(String options, boolean all) {
        TaskGroup group = translate("#SBATCH " + options).getGroups(0);

        assertThat(List.of(group.getExclusive(), group.getAllDevices())).containsExactly(true, all);
        assertThat(warnings).isEmpty();
    }

    @Test
    void exclusiveWarnsWhereItMayGiveNoGpus() {
        hardware.put("n2", NodeSpec.getDefaultInstance());
        translate("#SBATCH --exclusive -w n1");
        translate("#SBATCH --exclusive -w n2");
        translate("#SBATCH --exclusive --gpus-per-node=1");
        assertThat(warnings).isEmpty();

        translate("#SBATCH --exclusive");

        assertThat(warnings).singleElement().asString().contains("without GPUs");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--container=/bundle",
                "--container-mounts=/a:/b",
                "--uid=0",
                "--bbf=stage",
                "--export-file=vars",
                "--gpus-per-socket=2",
                "--tres-per-task=license/x=1",
                "--gpu-bind=map_gpu:1,0",
                "--distribution=spiral",
                "--dependency=?",
                "--dependency=afterok:13?",
                "--ntasks-per-socket=4",
                "--propagate=COLOUR",
                "--stop-grace=2h"
            })
    void refusesWhatWouldChangeTheResultIfIgnored(String option) {
        assertThatThrownBy(() -> translate("#SBATCH " + option))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("job.sh, line 2: " + option.substring(0, option.indexOf('=')));
    }

    @Test
    void onlyWarnsOfWhatChangesNoResult() {
        translate("#SBATCH -n 8 --ntasks-per-socket=4 -m block:cyclic --gpu-bind=closest");

        assertThat(warnings)
                .containsExactly(
                        "tasks are not bound to CPUs, ignored: what follows the colon in --distribution",
                        "no counterpart in Surestate, ignored: --ntasks-per-socket, --gpu-bind");
    }

    @Test
    void readsResourcesPerTaskHostFilesAndTheGrace(@TempDir Path directory) throws IOException {
        Path hosts = Files.writeString(directory.resolve("hosts"), "n1\nn3\nn1\n");

        JobSpec spec = translate("#SBATCH --tres-per-task=cpu=3,gres/gpu:2 --stop-grace=90 -F " + hosts);

        assertThat(gpus(spec)).isEqualTo(2);
        assertThat(spec.getGroups(0).getResources().getCpuMillicores()).isEqualTo(3_000);
        assertThat(spec.getGroups(0).getNodeSelectorList()).containsExactly("name=n1|name=n3");
        assertThat(spec.getStopGraceMillis()).isEqualTo(90_000);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    srun python3 train.py                  | -Jx                      | true
    torchrun --master-addr=$MASTER_ADDR .  | -Jx                      | false
    srun python3 train.py                  | --export=ALL,MASTER_ADDR | false
    """)
    void theRendezvousIsSetOnlyForScriptsThatNameIt(String line, String option, boolean unset) {
        String argument = translate(line, option).getGroups(0).getCommandList().stream()
                .filter(word -> word.startsWith("unset="))
                .findFirst()
                .orElseThrow();

        assertThat(List.of(argument.contains("MASTER_ADDR"), argument.contains("MASTER_PORT")))
                .containsOnly(unset);
        assertThat(argument).contains("JAX_COORDINATOR_ADDRESS");
    }

    @Test
    void refusesOptionsThatCouldHaveNoEffect() {
        assertThatThrownBy(() -> translate("#SBATCH --attempts=3 --no-requeue"))
                .hasMessageContaining("1, with --no-requeue");
        assertThatThrownBy(() -> translate("#SBATCH --container-image=./a.sqsh --container-env=A=b"))
                .hasMessageContaining("names only");
    }
}
