package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.surestate.api.ConfigResources;
import io.surestate.api.Quotas;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.Tenant;
import io.surestate.cli.resource.ResourceFiles;
import io.surestate.command.Caller;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The import of a site's rules, and the replay of its jobs under them. */
class SlurmImportTest {
    private static final String CONF = """
            ClusterName=lab
            AccountingStorageEnforce=limits,qos
            AccountingStoragePass=CLASSIFIED
            SelectTypeParameters=CR_Core_Memory
            PreemptType=preempt/partition_prio
            PreemptMode=REQUEUE
            PriorityDecayHalfLife=1-0
            PriorityWeightFairshare=1000
            NodeName=N[1-2] CPUs=4 RealMemory=8000 Gres=gpu:2
            NodeName=big CPUs=4 RealMemory=8000 Features=fat
            NodeSet=fat Feature=fat
            PartitionName=DEFAULT MaxTime=1-0
            PartitionName=batch Nodes=N[1-2] Default=YES DefMemPerCPU=500 LLN=YES
            PartitionName=debug Nodes=N[1-2] MaxTime=30 PriorityTier=5 AllowAccounts=My_Lab
            PartitionName=staff Nodes=fat AllowGroups=wheel
            """;
    private static final String DUMP = """
            # A comment
            Cluster - 'lab':Fairshare=1:QOS='normal'
            Parent - 'root'
            User - 'root':DefaultAccount='root':AdminLevel='Administrator':Fairshare=1
            Account - 'my_lab':Description='a: b':Fairshare=10:GrpTRES=cpu=8,gres/gpu:a100=1,gres/gpu=4:QOS='+debug'
            Account - 'other':Fairshare=1
            Parent - 'my_lab'
            User - 'ann':DefaultAccount='other':Fairshare=1:MaxJobs=2
            Parent - 'other'
            User - 'ann':DefaultAccount='other':Fairshare=1
            User - 'bob':DefaultAccount='other':Fairshare=1:QOS='debug'
            """;
    private static final String QOS = """
            Name|Priority|Flags|UsageFactor|MaxWall|MaxTRESPU|MaxJobsPU|GrpTRESMins
            normal|0|DenyOnLimit|1.000000||gres/gpu=2,mem=1.50T|3|
            debug|0||2.000000|00:20:00|||cpu=600
            """;
    private static final String SHARES = """
            Account|User|RawShares|RawUsage
            root|||249298
             other||1|249298
              other|ann|1|249298
            """;
    private static final String HEADING =
            "JobID|User|Account|Partition|QOS|Submit|Eligible|Start|End|Timelimit|AllocTRES\n";

    @TempDir
    private Path directory;

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }

    private CommandRun runImport(UnaryOperator<String> edit) throws IOException {
        return run("import slurm --conf %s --accounts %s --qos %s --shares %s --into %s"
                .formatted(
                        file("slurm.conf", edit.apply(CONF)),
                        file("dump", edit.apply(DUMP)),
                        file("qos", edit.apply(QOS)),
                        file("shares", edit.apply(SHARES)),
                        directory.resolve("site")));
    }

    private static CommandRun run(String line) {
        return CommandRun.of(Map.of(), "", line.split(" ", -1));
    }

    private ConfigResource imported(String path) {
        return ResourceFiles.read(
                        List.of(directory.resolve("site").toString()), Caller.SELF, InputStream.nullInputStream(), "")
                .stream()
                .filter(one -> ConfigResources.path(one).equals(path))
                .findFirst()
                .orElseThrow();
    }

    private JobClass jobClass(String name) {
        return imported("jobclass/" + name).getJobclass();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void carriesTheRulesOver(boolean savedOnWindows) throws IOException {
        CommandRun run = runImport(text -> savedOnWindows ? "\uFEFF" + text.replace("\n", "\r\n\r\n") : text);

        assertThat(run.code()).as(run.err()).isZero();
        JobClass batch = jobClass("batch");
        assertThat(batch.getNodesList()).containsExactly("n[1-2]");
        assertThat(batch.getMaxTimeLimitMillis()).isEqualTo(86_400_000);
        assertThat(batch.getDefaultMemoryPerCpuBytes()).isEqualTo(500L << 20);
        assertThat(batch.getPreemptedByList()).containsExactly("debug");
        assertThat(jobClass("debug").getAllow().getTenantsList()).containsExactly("my-lab");
        assertThat(jobClass("staff").getNodesList()).containsExactly("big");
        assertThat(jobClass("normal").getPerUser().getAmounts().getMemoryBytes())
                .isEqualTo(3L << 39);
        assertThat(jobClass("normal").getAllow().getUsersList()).containsExactly("ann");
        JobClass debug = jobClass("debug-qos");
        assertThat(debug.getAllow().getTenantsList()).containsExactly("my-lab");
        assertThat(debug.getDefaultFor().getUsersList()).containsExactly("bob");
        Tenant lab = imported("tenant/my-lab").getTenant();
        assertThat(lab.getWeight()).isEqualTo(10);
        assertThat(Quotas.amounts(lab.getMax())).containsOnlyKeys("cpu", "gpu");
        assertThat(imported("user/ann").getUser().getDefaultTenant()).isEqualTo("other");
        assertThat(imported("tenant/other")
                        .getTenant()
                        .getPastUsage(0)
                        .getAverage()
                        .getCpuMillicores())
                .isEqualTo(2_000);
    }

    @Test
    void listsWhatIsLostAndClosesAPartitionWhoseAccessListIs() throws IOException {
        CommandRun run = runImport(text -> text);

        assertThat(run.out())
                .contains(
                        "slurm.conf:13: partition batch: lln=YES",
                        "cluster: defcpupergpu=NONE",
                        "partition staff: allowgroups=wheel",
                        "dump:5: account my_lab: grptres=gres/gpu:a100=1",
                        "user ann in my-lab: maxjobs=2",
                        "qos:3: QOS debug: usagefactor=2.000000",
                        "QOS debug: grptresmins=cpu=600",
                        "QOS debug: denyonlimit=no")
                .doesNotContain("QOS normal", "clustername");
        assertThat(directory.resolve("site/not-imported.txt"))
                .content()
                .contains("clustername=lab")
                .doesNotContain("CLASSIFIED");
        assertThat(jobClass("staff").getAllow().getUsersList()).containsExactly("admin");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '>', quoteCharacter = '`', textBlock = """
            MaxTime=30 > MaxTime=0 > partition debug: maxtime=0
            MaxTime=30 > MaxNodes=0 > partition debug: maxnodes=0
            00:20:00 > 00:00:00 > QOS debug: maxwall=00:00:00
            gres/gpu=2, > node=0, > QOS normal: maxtrespu=node=0
            ClusterName=lab > AuthInfo="a","b c" Prolog=/one > cluster: prolog=/one
            CR_Core_Memory > CR_Socket_Memory > selecttypeparameters=CR_Socket_Memory
            =limits,qos > =limits,wckeys > accountingstorageenforce=wckeys
            Fairshare=10 > Fairshare=0 > account my_lab: fairshare=0
            User - 'bob' > User - 'admin' > user admin in other: name=admin
            Nodes=fat > Nodes=gone > partition staff: nodes=gone
            N[1-2] > N_[1-2] > has no underscore
            Fairshare=1000 > Fairshare=4000000000 > priorityweightfairshare=4000000000
            'a: b' > 'bob's lab' > account my_lab: grptres
            ClusterName=lab > Foo=https://me:CLASSIFIED@host/ > cluster: foo=https://
            """)
    void listsWhatItCannotExpress(String usual, String odd, String finding) throws IOException {
        assertThat(runImport(text -> text.replace(usual, odd)).out())
                .contains(finding)
                .doesNotContain("CLASSIFIED");
    }

    @ParameterizedTest
    @ValueSource(strings = {"YES", "true", "1", "Up"})
    void aPartitionOfRootStaysClosed(String yes) throws IOException {
        runImport(text -> text.replace("LLN=YES", "RootOnly=" + yes));

        assertThat(jobClass("batch").getAllow().getUsersList()).containsExactly("admin");
    }

    @Test
    void limitsThatSlurmDoesNotEnforceAreLeftOut() throws IOException {
        CommandRun run = runImport(text -> text.replace("=limits,qos", "=associations"));

        assertThat(jobClass("normal").hasPerUser()).isFalse();
        assertThat(jobClass("debug-qos").hasAllow()).isFalse();
        assertThat(run.out()).contains("QOS normal: maxjobspu=3");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '>', quoteCharacter = '`', textBlock = """
            MaxTime=30 > MaxTime=soon > slurm.conf:14: maxtime
            MaxTime=30 PriorityTier=5 > Alternate= > Key=value pair is read as one
            Name|Priority > Name  Priority > sacctmgr -P show qos
            mem=1.50T > mem=lots > qos:2: maxtrespu
            Parent - 'other' > Parent - 'gone' > dump:9: Parent
            Account - 'other' > Account - 'my-lab' > each account once
            ann|1|249298 > ann|1|-4 > shares:4: RawUsage
            """)
    void namesTheLineOfAMistakeAndWritesNothing(String right, String wrong, String message) throws IOException {
        CommandRun run = runImport(text -> text.replace(right, wrong));

        assertThat(run.code()).isEqualTo(2);
        assertThat(run.err()).contains(message);
        assertThat(directory.resolve("site")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '>', textBlock = """
            select/cons_tres > OverSubscribe=EXCLUSIVE > true > false
            select/cons_tres > Shared=exclusive > true > false
            select/cons_tres > ExclusiveUser=YES > true > true
            select/cons_tres > ExclusiveTopo=YES > true > true
            select/cons_tres > ExclusiveUser=NO > false > false
            select/linear > OverSubscribe=NO > true > false
            select/linear > OverSubscribe=YES > true > true
            select/linear > OverSubscribe=FORCE:2 > false > true
            """)
    void givesWholeNodesWhereSlurmDoes(String select, String setting, boolean whole, boolean listed)
            throws IOException {
        CommandRun run =
                runImport(text -> text.replace("LLN=YES", setting).replace("ClusterName=lab", "SelectType=" + select));

        assertThat(jobClass("batch").getExclusive()).isEqualTo(whole);
        assertThat(run.out().toLowerCase(Locale.ROOT).contains(setting.toLowerCase(Locale.ROOT)))
                .isEqualTo(listed);
    }

    @ParameterizedTest
    @CsvSource({"LLN=YES,6,12000", "QOS=normal,4,8000"})
    void relativeLimitsAreSharesOfTheClusterOrThePartition(String setting, int cores, long mebibytes)
            throws IOException {
        runImport(text -> text.replace("LLN=YES", setting)
                .replace("DenyOnLimit", "Relative")
                .replace("gres/gpu=2,mem=1.50T", "cpu=50,mem=50M,gres/gpu=75"));

        Quota limit = jobClass("normal").getPerUser().getAmounts();
        assertThat(limit.getCpuMillicores()).isEqualTo(cores * 1_000L);
        assertThat(limit.getMemoryBytes()).isEqualTo(mebibytes << 20);
        assertThat(limit.getDevices(0).getAmount()).isEqualTo(3);
        assertThat(jobClass("normal").getPerUser().getRunningJobs()).isEqualTo(3);
    }

    @Test
    void dynamicNodesJoinTheirPartitions() throws IOException {
        CommandRun run = runImport(text -> text.replaceAll("NodeName=.*\n", "")
                .replace("batch Nodes=N[1-2]", "batch Nodes=ALL")
                .replace("DenyOnLimit", "Relative"));

        assertThat(jobClass("batch").getNodesList()).isEmpty();
        assertThat(jobClass("batch").getPreemptedByList()).containsExactly("debug");
        assertThat(jobClass("staff").getNodeSelectorList()).containsExactly("fat");
        assertThat(jobClass("normal").getPerUser().getAmounts()).isEqualTo(Quota.getDefaultInstance());
        assertThat(run.out()).contains("nodename=dynamic", "maxtrespu=gres/gpu=2%");
    }

    @Test
    void featuresTypesAndSwitchesBecomeKeysOfTheAgents() throws IOException {
        file("gres.conf", "NodeName=N2 Name=gpu Type=tesla File=/dev/nvidia[0-1]\nName=mps Count=200\n");
        file("topology.conf", "SwitchName=leaf Nodes=N[1-2],odd_one\nSwitchName=top Switches=leaf\n");
        CommandRun run = runImport(text -> text.replace("ClusterName=lab", "TopologyPlugin=topology/tree")
                .replace("Features=fat", "Features=fat,2024,a+b Gres=gpu:a100:2(S:0,1)"));

        assertThat(directory.resolve("site/agents/big.yaml"))
                .content()
                .contains("fat: \"\"", "\"2024\": \"\"", "a100: \"\"");
        assertThat(directory.resolve("site/agents/n2.yaml"))
                .content()
                .containsSubsequence("tesla:", "domains:", "top", "leaf");
        assertThat(directory.resolve("site/agents/n1.yaml")).content().doesNotContain("labels");
        assertThat(run.out())
                .contains("features=a+b", "gres.conf:2: gres: name=mps")
                .doesNotContain("topologyplugin");
    }

    @Test
    void twoNodesThatGetOneNameAreListed() throws IOException {
        assertThat(runImport(text -> text.replace("ClusterName=lab", "NodeName=G_3\nNodeName=g-3"))
                        .out())
                .contains("Several nodes get this name");
    }

    @Test
    void aFileBesideTheConfigurationThatCannotBeReadIsListed() throws IOException {
        file("gres.conf", "nonsense\n");

        assertThat(runImport(text -> text).out()).contains("file=gres.conf", "gres.conf:1");
    }

    @Test
    void theSameCauseGivesOneLineAndTheFileHasEachSetting() throws IOException {
        String users = IntStream.range(0, 103)
                .mapToObj(number -> "User - 'u" + number + "':Fairshare=5\n")
                .collect(Collectors.joining());
        CommandRun run = runImport(text -> text.replace("User - 'bob'", users + "User - 'bob'"));

        assertThat(run.out().lines().filter(line -> line.contains("fairshare=5")))
                .singleElement()
                .asString()
                .endsWith("and 102 more");
        assertThat(directory.resolve("site/not-imported.txt")).content().contains("user u102 in other: fairshare=5");
    }

    @Test
    void doesNotOverwriteAnEarlierImport() throws IOException {
        runImport(text -> text);

        assertThat(runImport(text -> text).err()).contains("a new or empty directory");
    }

    private static String job(int id, String owner, String partition, String times, String tres) {
        String[] at = times.split(" ", -1);
        return "%d|%s|%s|normal|2027-01-04T%s:00|Unknown|2027-01-04T%s:00|2027-01-04T%s:00|%s|%s\n"
                .formatted(
                        id,
                        owner,
                        partition,
                        at[0],
                        at[1],
                        at[2],
                        partition.equals("debug") ? "00:30:00" : "04:00:00",
                        tres);
    }

    private Map<String, JsonNode> replay(String jobs) throws IOException {
        runImport(text -> text);
        CommandRun run = run("simulate -o json --workload sacct:%s --cluster slurm:%s --rules %s"
                .formatted(file("jobs", HEADING + jobs), directory.resolve("slurm.conf"), directory.resolve("site")));
        assertThat(run.code()).as(run.err()).isZero();
        Map<String, JsonNode> lines = new HashMap<>();
        new ObjectMapper()
                .readTree(run.out())
                .get("comparisons")
                .forEach(line -> lines.put(line.get("name").asText(), line));
        return lines;
    }

    @Test
    void aReplayObeysTheLimitsOfEachUser() throws IOException {
        Map<String, JsonNode> lines =
                replay(job(1, "ann|other", "batch", "10:00 10:00 11:00", "cpu=1,gres/gpu=2,mem=1G,node=1")
                        + "1.batch||other|||x|x|x|x||\n"
                        + job(2, "ann|other", "batch", "10:00 10:01 11:01", "cpu=1,gres/gpu=2,mem=1G,node=1")
                        + job(3, "ann|other", "gone", "12:00 12:00 12:10", "cpu=1,node=1"));

        JsonNode batch = lines.get("batch");
        assertThat(batch.at("/slurm/meanWaitSeconds").asDouble()).isEqualTo(30);
        assertThat(batch.at("/surestate/meanWaitSeconds").asDouble()).isEqualTo(1_800);
        assertThat(batch.at("/surestate/gpuUtilization").asDouble()).isEqualTo(0.5);
        assertThat(lines.get("other").get("notRun").asInt()).isEqualTo(1);
    }

    @Test
    void aReplayPreemptsAndRunsTheVictimAgain() throws IOException {
        Map<String, JsonNode> lines = replay(job(1, "ann|other", "batch", "10:00 10:00 11:00", "cpu=8,node=2")
                + job(2, "ann|my_lab", "debug", "10:30 11:00 11:10", "cpu=4,node=1")
                + job(3, "ann|my_lab", "batch", "10:50 11:10 11:20", "cpu=8,node=2"));

        assertThat(lines.get("debug").at("/surestate/meanWaitSeconds").asDouble())
                .isZero();
        assertThat(lines.get("batch").at("/surestate/p95WaitSeconds").asDouble())
                .isEqualTo(50 * 60);
        assertThat(lines.get("").get("notRun").asInt()).isZero();
    }

    @Test
    void maxSwitchWaitLimitsTheWaitAndMakesNoOtherGangWait() throws IOException {
        CommandRun run = runImport(text -> text.replace(
                "PriorityDecayHalfLife", "SchedulerParameters=defer,max_switch_wait=900\nPriorityDecayHalfLife"));
        assertThat(run.out()).contains("defer", "max_switch_wait=900", "SBATCH_WAIT4SWITCH");
        assertThat(imported("queuesettings/").getQueuesettings().getMaxDomainWaitMillis())
                .isEqualTo(900_000);
        assertThat(imported("queuesettings/").getQueuesettings().getDomainWaitMillis())
                .isZero();
    }

    @Test
    void preemptExemptTimeBecomesTheMinimumRunTime() throws IOException {
        String conf = CONF.replace("PriorityDecayHalfLife", "PreemptExemptTime=10:00\nPriorityDecayHalfLife");
        String qos = "Name|PreemptExemptTime\nnormal|\nscavenge|00:00:00\nlong|1-00:00:00\n";

        CommandRun run = run("import slurm --conf %s --qos %s --into %s"
                .formatted(file("slurm.conf", conf), file("qos", qos), directory.resolve("site")));

        assertThat(run.out()).doesNotContainIgnoringCase("PreemptExemptTime");
        assertThat(imported("queuesettings/").getQueuesettings().getMinRunMillis())
                .isEqualTo(600_000);
        assertThat(jobClass("normal").hasMinRunMillis()).isFalse();
        assertThat(jobClass("scavenge").hasMinRunMillis()).isTrue();
        assertThat(jobClass("long").getMinRunMillis()).isEqualTo(86_400_000);
    }
}
