package io.surestate.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the calls that can hang off the threads on which heartbeats and kills depend. */
class BlockingCallsTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.surestate.agent", "io.surestate.daemon");

    /** The JDK reads the files of all processes for these, or a command line, without a time limit. */
    private static final String PROCESS_SEARCH =
            "java.lang.Process(Handle)?\\.(allProcesses|children|descendants|info)";

    /** These wait for a user's path, another program, the name service or another thread. */
    private static final String UNBOUNDED = String.join(
            "|",
            PROCESS_SEARCH,
            ".*\\.FileHelper\\.call",
            ".*\\.daemon\\.(Program|Hook)\\.(run.*|execute)",
            "java.lang.Process\\.waitFor",
            "java.net.InetAddress\\.get(All)?ByName",
            ".*Future\\.join");

    private static final String OTHER_PROCESSES =
            ".*\\.ProcReader\\.readAll|.*\\.SignalActions\\.read|java.lang.ProcessHandle\\.of";
    private static final String FILES =
            "java.nio.file.Files\\..*|java.nio.channels.FileChannel\\.open|java.nio.file.Path\\.toRealPath|java.io.(RandomAccess)?File(InputStream|OutputStream)?\\.(?!<init>|toPath).*";

    /** These classes open only the agent's data directory, its cgroups, and files of the kernel that take no lock of another process. */
    private static final List<String> OWN_FILES = List.of(
            "ExceededStorage",
            "FailureReason",
            "FakePower",
            "GpuJournal",
            "GroupDirectory",
            "GroupV1",
            "GroupV2",
            "LaunchRecord",
            "LogCopies",
            "MountTable",
            "OomWatch",
            "OutputParts",
            "ProcReader",
            "ProcUptime",
            "ProcessTable",
            "ProcessTask",
            "ProcessWatchdog",
            "RequestedSignals",
            "SignalActions",
            "TaskDirectory",
            "TaskRetention",
            "TimeLimitWarning",
            "UsageMeter");

    /** The roots are the poll, the messages of the leader, and the functions that the assembly gives to both. */
    private static final CallGraph AGENT_THREAD = new CallGraph(Stream.of(
                    methods("AgentProcess", "poll"),
                    methods("core.AgentCore", ".*"),
                    methods("output.RunningTasks", "refresh"),
                    methods("usage.UsageMeter", "measured|live"),
                    methods("progress.ProgressWatch", "follow"),
                    methods("device.DeviceWatch", "snapshot"),
                    methods("StorageAssembly", "dataSets|dataSetRoom|usedBytes"),
                    methods("registry.ImagePulls", "report|resolutions"),
                    methods("telemetry.MachineTelemetry", "newest"),
                    methods("power.PowerEnforcer", "enforced"))
            .flatMap(roots -> roots));

    private static final CallGraph SUPERVISION = new CallGraph(methods("supervision.ProcessTask", ".*"));

    private static Stream<JavaMethod> methods(String type, String names) {
        List<JavaMethod> found = CLASSES.get("io.surestate.agent." + type).getMethods().stream()
                .filter(method -> method.getName().matches(names))
                .toList();
        assertThat(found).as(type).isNotEmpty();
        return found.stream();
    }

    @Test
    void heartbeatsWaitForNoUsersPathNoProgramAndNoOtherProcess() {
        assertThat(AGENT_THREAD.callsOf(UNBOUNDED + "|" + OTHER_PROCESSES).keySet())
                .isEmpty();
    }

    @Test
    void killsWaitForNoUsersPathAndNoProgram() {
        assertThat(SUPERVISION.callsOf(UNBOUNDED).keySet()).isEmpty();
    }

    @Test
    void heartbeatsAndKillsOpenOnlyTheAgentsOwnFiles() {
        assertThat(Stream.of(AGENT_THREAD, SUPERVISION)
                        .flatMap(graph -> graph.callsOf(FILES).values().stream())
                        .distinct()
                        .sorted())
                .containsExactlyElementsOf(OWN_FILES);
    }

    @Test
    void onlyTheProcessTableSearchesForProcesses() {
        CallGraph all = new CallGraph(CLASSES.stream().flatMap(type -> type.getCodeUnits().stream()));
        assertThat(all.callsOf(PROCESS_SEARCH).keySet()).isEmpty();
    }

    @Test
    void theRulesSeeTheCallsThatAStartMakes() {
        assertThat(new CallGraph(methods("launch.TaskStart", "launch"))
                        .callsOf(UNBOUNDED)
                        .values())
                .contains("FileHelpers", "Containers");
        assertThat(SUPERVISION.callsOf(OTHER_PROCESSES).values()).contains("ProcessTable");
    }
}
