package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives the import each key of slurm.conf(5) and sacctmgr(1) of Slurm 24.11, and requires that it is converted or listed. */
class SlurmKeysTest {
    private static final String CLUSTER = """
            AccountingStorageBackupHost AccountingStorageEnforce AccountingStorageExternalHost AccountingStorageHost
            AccountingStorageParameters AccountingStoragePass AccountingStoragePort AccountingStorageTRES
            AccountingStorageType AccountingStorageUser AccountingStoreFlags AcctGatherNodeFreq AcctGatherEnergyType
            AcctGatherInterconnectType AcctGatherFilesystemType AcctGatherProfileType AllowSpecResourcesUsage
            AuthAltTypes AuthAltParameters AuthInfo AuthType BackupAddr BackupController BatchStartTimeout BcastExclude
            BcastParameters BurstBufferType CliFilterPlugins ClusterName CommunicationParameters CompleteWait
            ControlAddr ControlMachine CpuFreqDef CpuFreqGovernors CredType DataParserParameters DebugFlags DefCpuPerGPU
            DefMemPerCPU DefMemPerGPU DefMemPerNode DependencyParameters DisableRootJobs EioTimeout EnforcePartLimits
            Epilog EpilogMsgTime EpilogSlurmctld FairShareDampeningFactor FederationParameters FirstJobId GetEnvTimeout
            GresTypes GroupUpdateForce GroupUpdateTime GpuFreqDef HashPlugin HealthCheckInterval HealthCheckNodeState
            HealthCheckProgram InactiveLimit InteractiveStepOptions JobAcctGatherType JobAcctGatherFrequency
            JobAcctGatherParams JobCompHost JobCompLoc JobCompParams JobCompPass JobCompPort JobCompType JobCompUser
            JobContainerType JobFileAppend JobRequeue JobSubmitPlugins KillOnBadExit KillWait MaxBatchRequeue
            NodeFeaturesPlugins LaunchParameters Licenses LogTimeFormat MailDomain MailProg MaxArraySize MaxDBDMsgs
            MaxJobCount MaxJobId MaxMemPerCPU MaxMemPerNode MaxNodeCount MaxStepCount MaxTasksPerNode MCSParameters
            MCSPlugin MessageTimeout MinJobAge MpiDefault MpiParams OverTimeLimit PluginDir PlugStackConfig PreemptMode
            PreemptParameters PreemptType PreemptExemptTime PrEpParameters PrEpPlugins PriorityCalcPeriod
            PriorityDecayHalfLife PriorityFavorSmall PriorityFlags PriorityMaxAge PriorityParameters
            PrioritySiteFactorParameters PrioritySiteFactorPlugin PriorityType PriorityUsageResetPeriod
            PriorityWeightAge PriorityWeightAssoc PriorityWeightFairshare PriorityWeightJobSize PriorityWeightPartition
            PriorityWeightQOS PriorityWeightTRES PrivateData ProctrackType Prolog PrologEpilogTimeout PrologFlags
            PrologSlurmctld PropagatePrioProcess PropagateResourceLimits PropagateResourceLimitsExcept RebootProgram
            ReconfigFlags RequeueExit RequeueExitHold ResumeFailProgram ResumeProgram ResumeRate ResumeTimeout
            ResvEpilog ResvOverRun ResvProlog ReturnToService SchedulerParameters SchedulerTimeSlice SchedulerType
            ScronParameters SelectType SelectTypeParameters SlurmctldAddr SlurmctldDebug SlurmctldHost SlurmctldLogFile
            SlurmctldParameters SlurmctldPidFile SlurmctldPort SlurmctldPrimaryOffProg SlurmctldPrimaryOnProg
            SlurmctldSyslogDebug SlurmctldTimeout SlurmdDebug SlurmdLogFile SlurmdParameters SlurmdPidFile SlurmdPort
            SlurmdSpoolDir SlurmdSyslogDebug SlurmdTimeout SlurmdUser SlurmSchedLogFile SlurmSchedLogLevel SlurmUser
            SrunEpilog SrunPortRange SrunProlog StateSaveLocation SuspendExcNodes SuspendExcParts SuspendExcStates
            SuspendProgram SuspendRate SuspendTime SuspendTimeout SwitchParameters SwitchType TaskEpilog TaskPlugin
            TaskPluginParam TaskProlog TCPTimeout TmpFS TopologyParam TopologyPlugin TrackWCKey TreeWidth
            UnkillableStepProgram UnkillableStepTimeout UsePAM VSizeFactor WaitTime X11Parameters
            """;
    private static final String NODE = """
            NodeHostname NodeAddr BcastAddr Boards CoreSpecCount CoresPerSocket CpuBind CPUs CpuSpecList Features Gres
            MemSpecLimit Port Procs RealMemory Reason RestrictedCoresPerGPU Sockets SocketsPerBoard State ThreadsPerCore
            TmpDisk Weight
            """;
    private static final String PARTITION = """
            AllocNodes AllowAccounts AllowGroups AllowQos Alternate CpuBind Default DefaultTime DefCpuPerGPU
            DefMemPerCPU DefMemPerGPU DefMemPerNode DenyAccounts DenyQos DisableRootJobs ExclusiveTopo ExclusiveUser
            GraceTime Hidden LLN MaxCPUsPerNode MaxCPUsPerSocket MaxMemPerCPU MaxMemPerNode MaxNodes MaxTime MinNodes
            Nodes OverSubscribe OverTimeLimit PowerDownOnIdle PreemptMode PriorityJobFactor PriorityTier QOS ReqResv
            ResumeTimeout RootOnly SelectTypeParameters Shared State SuspendTime SuspendTimeout TRESBillingWeights
            """;
    private static final String QOS = """
            GraceTime GrpJobs GrpJobsAccrue GrpSubmit GrpSubmitJobs GrpTRES GrpTRESMins GrpTRESRunMins GrpWall LimitFactor
            MaxJobsAccruePA MaxJobsAccruePU MaxJobsPA MaxJobsPU MaxSubmitPA MaxSubmitPU MaxTRES MaxTRESMins MaxTRESPA
            MaxTRESPerNode MaxTRESPU MaxTRESRunMinsPA MaxTRESRunMinsPU MaxWall MinPrioThreshold MinTRES Preempt
            PreemptExemptTime PreemptMode Priority UsageFactor UsageThres
            """;
    private static final String QOS_FLAGS = """
            EnforceUsageThreshold NoDecay NoReserve OverPartQOS PartitionMaxNodes PartitionMinNodes PartitionTimeLimit
            RequiresReservation UsageFactorSafe
            """;
    private static final String ASSOCIATION = """
            AdminLevel Coordinator DefaultQOS DefaultWCKey Fairshare Flags GrpJobs GrpJobsAccrue GrpNodes GrpSubmitJobs GrpTRES
            GrpTRESMins GrpTRESRunMins GrpWall MaxJobs MaxJobsAccrue MaxNodesPerJob MaxSubmitJobs MaxTRESMinsPerJob
            MaxTRESPerJob MaxTRESPerNode MaxWallDurationPerJob MinPrioThreshold Partition Priority QOS WCKeys
            """;
    /** These decide nothing for a job. */
    private static final String WITHOUT_EFFECT = """
            AccountingStorageBackupHost AccountingStorageExternalHost AccountingStorageHost AccountingStorageParameters
            AccountingStoragePass AccountingStoragePort AccountingStorageTRES AccountingStorageType
            AccountingStorageUser AccountingStoreFlags AcctGatherNodeFreq AcctGatherEnergyType
            AcctGatherInterconnectType AcctGatherFilesystemType AcctGatherProfileType AuthAltTypes AuthAltParameters
            AuthInfo AuthType BackupAddr BackupController BatchStartTimeout ClusterName CommunicationParameters
            ControlAddr ControlMachine CredType DataParserParameters DebugFlags EioTimeout EpilogMsgTime FirstJobId
            GetEnvTimeout GresTypes GroupUpdateForce GroupUpdateTime HashPlugin JobAcctGatherType JobAcctGatherFrequency
            JobCompHost JobCompLoc JobCompParams JobCompPass JobCompPort JobCompType JobCompUser LogTimeFormat
            MaxDBDMsgs MaxJobId MaxNodeCount MessageTimeout MinJobAge PluginDir PriorityCalcPeriod ProctrackType
            ReconfigFlags SlurmctldAddr SlurmctldDebug SlurmctldHost SlurmctldLogFile SlurmctldPidFile SlurmctldPort
            SlurmctldPrimaryOffProg SlurmctldPrimaryOnProg SlurmctldSyslogDebug SlurmctldTimeout SlurmdDebug
            SlurmdLogFile SlurmdPidFile SlurmdPort SlurmdSpoolDir SlurmdSyslogDebug SlurmdUser SlurmSchedLogFile
            SlurmSchedLogLevel SlurmUser SrunPortRange StateSaveLocation TCPTimeout TreeWidth NodeAddr BcastAddr Port
            Boards Sockets SocketsPerBoard CoresPerSocket
            """;
    /** The number 7 would be no value of these, or would have no effect. */
    private static final Map<String, String> VALUES = Map.of(
            "AccountingStorageEnforce", "limits,wckeys",
            "EnforcePartLimits", "ALL",
            "PreemptMode", "GANG",
            "Features", "fat",
            "Nodes", "n1");

    private static final String UNKNOWN = "does not know this key";

    @TempDir
    private Path directory;

    private static Stream<String> words(String text) {
        return Stream.of(text.strip().split("\\s+", -1));
    }

    static Stream<Arguments> keys() {
        return Stream.of(
                        words(CLUSTER).map(key -> Arguments.of("cluster", key)),
                        words(NODE).map(key -> Arguments.of("node", key)),
                        words(PARTITION).map(key -> Arguments.of("partition", key)),
                        words(QOS).map(key -> Arguments.of("qos", key)),
                        words(QOS_FLAGS).map(key -> Arguments.of("flag", key)),
                        words(ASSOCIATION).map(key -> Arguments.of("account", key)),
                        words(ASSOCIATION).map(key -> Arguments.of("user", key)))
                .flatMap(Function.identity());
    }

    /** Returns what the import prints and writes, apart from the lines that it calls unneeded. */
    private String importWith(String where, String key) throws IOException {
        String value = VALUES.getOrDefault(key, key.matches("(Grp|Max|Min)TRES.*") ? "cpu=7" : "7");
        UnaryOperator<String> at = place -> place.equals(where) ? key + "=" + value : "";
        Path site = Files.createTempDirectory(directory, "site");
        Files.writeString(
                site.resolve("conf"),
                "AccountingStorageEnforce=limits\n" + at.apply("cluster") + "\nNodeName=n[1-2] " + at.apply("node")
                        + "\nPartitionName=DEFAULT Nodes=ALL MaxNodes=9\nPartitionName=other\nPartitionName=batch "
                        + at.apply("partition"));
        Files.writeString(
                site.resolve("dump"),
                "Cluster - 'lab'\nAccount - 'a':" + at.apply("account") + "\nParent - 'a'\nUser - 'ann':"
                        + at.apply("user"));
        Files.writeString(
                site.resolve("qos"),
                "Name|"
                        + (where.equals("qos")
                                ? key + "\nnormal|" + value
                                : "Flags\nnormal|" + (where.equals("flag") ? key : "")));
        CommandRun run = CommandRun.of(
                Map.of(),
                "",
                "import slurm --conf @/conf --accounts @/dump --qos @/qos --into @/out"
                        .replace("@", site.toString())
                        .split(" ", -1));
        assertThat(run.code()).as(run.err()).isZero();
        StringBuilder all = new StringBuilder(run.out());
        try (Stream<Path> files = Files.walk(site.resolve("out"))) {
            for (Path file : files.filter(one -> one.toString().endsWith(".yaml"))
                    .sorted()
                    .toList()) {
                all.append(Files.readString(file));
            }
        }
        return all.toString().replace(site.toString(), "");
    }

    @ParameterizedTest
    @MethodSource("keys")
    @Tag("slurm")
    @Tag("smoke")
    void eachKeyIsConvertedOrListedOrHasNoEffect(String where, String key) throws IOException {
        String result = importWith(where, key);

        assertThat(result).doesNotContain(UNKNOWN);
        if (words(WITHOUT_EFFECT).noneMatch(key::equals)) {
            assertThat(result).isNotEqualTo(importWith("", ""));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "node", "partition", "qos", "flag", "account", "user"})
    void anUnknownKeyIsListed(String where) throws IOException {
        assertThat(importWith(where, "SlurmdNovelty"))
                .containsIgnoringCase("SlurmdNovelty")
                .contains(UNKNOWN);
    }
}
