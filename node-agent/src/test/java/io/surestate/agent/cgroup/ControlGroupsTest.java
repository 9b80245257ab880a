package io.surestate.agent.cgroup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.stage.Preparation;
import io.surestate.api.v1.DesiredTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ControlGroupsTest {
    private static final CgroupLimits ALL =
            new CgroupLimits(new TreeSet<>(List.of(2, 3)), new TreeSet<>(List.of(1)), 1_500, 1 << 20, 7, List.of());
    private static final CgroupLimits ALL_ON_CORE_0 =
            new CgroupLimits(new TreeSet<>(List.of(0)), new TreeSet<>(), 500, 1 << 20, 7, List.of());
    private static final CgroupLimits NOTHING = new CgroupLimits(new TreeSet<>(), new TreeSet<>(), 0, 0, 0, List.of());

    @TempDir
    Path root;

    /** A machine's view of its mounts, and directories in which plain files stand for the kernel's. */
    private Path unifiedMachine() throws IOException {
        Path mount = Files.createDirectories(root.resolve("cgroup"));
        Path nodeCgroup = Files.createDirectories(mount.resolve("surestate/n1"));
        for (Path directory : List.of(mount, mount.resolve("surestate"), nodeCgroup)) {
            Files.writeString(directory.resolve("cgroup.controllers"), "cpuset cpu io memory pids\n");
            Files.writeString(directory.resolve("cgroup.subtree_control"), "memory\n");
        }
        return proc("31 23 0:28 / " + mount + " rw,relatime shared:9 - cgroup2 cgroup2 rw\n");
    }

    private Path proc(String mounts) throws IOException {
        Path proc = root.resolve("proc");
        Files.createDirectories(proc.resolve("self"));
        Files.writeString(proc.resolve("self/mountinfo"), mounts);
        Files.writeString(proc.resolve("self/status"), "CapEff:\t0000000000001000\n");
        return proc;
    }

    @Test
    void aNodeWithDevicesNeedsTheRightToDenyThem() throws IOException {
        Path proc = unifiedMachine();
        Optional<ControlGroups> without = Optional.of(ControlGroups.open(proc, "surestate", "n1"));
        Files.writeString(proc.resolve("self/status"), "CapEff:\t0000008000001000\n");
        Optional<ControlGroups> with = Optional.of(ControlGroups.open(proc, "surestate", "n1"));

        assertThat(new EnforcementStage(without, () -> false).problem()).isEmpty();
        assertThat(new EnforcementStage(without, () -> true).problem()).contains("CAP_BPF");
        assertThat(new EnforcementStage(with, () -> true).prepare(DesiredTask.getDefaultInstance()))
                .isEqualTo(Preparation.READY);
        assertThat(new EnforcementStage(Optional.empty(), () -> false).prepare(DesiredTask.getDefaultInstance()))
                .isInstanceOf(Preparation.Failed.class);
    }

    @Test
    void aGroupOfTheSecondVersionIsOneDirectoryWithAllItsBounds() throws IOException {
        ControlGroups groups = ControlGroups.open(unifiedMachine(), "surestate", "n1");
        assertThat(groups.version()).isEqualTo("v2");
        ControlGroup group = groups.of("a-1");
        group.create(ALL);
        Path directory = root.resolve("cgroup/surestate/n1/a-1");
        assertThat(directory.resolve("cpuset.cpus")).hasContent("2,3");
        assertThat(directory.resolve("cpuset.mems")).hasContent("1");
        assertThat(directory.resolve("cpu.max")).hasContent("150000 100000");
        assertThat(directory.resolve("memory.max")).hasContent("1048576");
        assertThat(directory.resolve("pids.max")).hasContent("7");
        assertThat(group.procsFiles()).containsExactly(directory.resolve("cgroup.procs"));
        assertThat(groups.present()).containsExactly("a-1");
        Files.writeString(directory.resolve("memory.events"), "low 0\noom 2\noom_kill 1\n");
        assertThat(group.shortage()).isEqualTo(ControlGroup.Shortage.KILLED);
        Files.writeString(directory.resolve("cgroup.kill"), "");
        group.blockForks();
        assertThat(directory.resolve("cgroup.kill")).hasContent("1");
    }

    @Test
    void theSecondVersionHandsItsControllersDownToTheGroups() throws IOException {
        ControlGroups.open(unifiedMachine(), "surestate", "n1");
        for (String directory : List.of("cgroup", "cgroup/surestate", "cgroup/surestate/n1")) {
            // A plain file keeps the last word only.
            assertThat(root.resolve(directory).resolve("cgroup.subtree_control"))
                    .content()
                    .startsWith("+");
        }
    }

    @Test
    void saysWhatIsMissing() throws IOException {
        Path proc = proc("""
                32 31 0:29 / /sys/fs/cgroup/cpu rw,relatime - cgroup cgroup rw,cpu
                33 31 0:30 / /sys/fs/cgroup/name rw - cgroup cgroup rw,name=systemd
                """);
        assertThatThrownBy(() -> ControlGroups.open(proc, "surestate", "n1"))
                .hasMessage("control groups: cpu (expected: cpuset, memory, pids)");
    }

    @Test
    void theKernelTakesTheBoundsAndGivesTheGroupBack() throws IOException {
        ControlGroups groups = KernelGroups.orSkip(UUID.randomUUID().toString());
        ControlGroup group = groups.of("a-1");
        group.create(new CgroupLimits(new TreeSet<>(List.of(0)), new TreeSet<>(), 500, 64 << 20, 9, List.of()));
        assertThat(group.procsFiles()).isNotEmpty().allMatch(Files::exists);
        assertThat(group.processes()).isEmpty();
        assertThat(groups.present()).containsExactly("a-1");
        assertThat(group.shortage()).isEqualTo(ControlGroup.Shortage.NONE);
        assertThat(group.remove()).isTrue();
        assertThat(groups.present()).isEmpty();
        assertThat(group.processes()).isEmpty();
        group.blockForks();
        assertThat(group.remove()).isTrue();
    }

    /** Else the kernel reckons for each task that comes how to spread load, the longer the more tasks there are. */
    @Test
    void loadIsSpreadWhereTheWholeMachineIsAndNotInEachGroupAgain() throws IOException {
        ControlGroups groups = KernelGroups.orSkip(UUID.randomUUID().toString());
        assumeTrue(groups.version().equals("v1"), "the kernel's second version sees to it by itself");
        ControlGroup group = groups.of("a-1");
        group.create(new CgroupLimits(new TreeSet<>(List.of(0)), new TreeSet<>(), 0, 0, 0, List.of()));
        Path directory = group.procsFiles().stream()
                .map(Path::getParent)
                .filter(cpuset -> Files.exists(cpuset.resolve("cpuset.cpus")))
                .findFirst()
                .orElseThrow();
        Path machine = directory.resolve("../../..");
        assertThat(GroupDirectory.get(directory, GroupDirectory.BALANCED))
                .isNotEqualTo(GroupDirectory.get(machine, GroupDirectory.BALANCED));
        assertThat(group.remove()).isTrue();
    }

    @Test
    void theKernelGivesAsLittleAsAThousandthOfACore() throws IOException {
        ControlGroup group = KernelGroups.orSkip(UUID.randomUUID().toString()).of("a-1");
        group.create(new CgroupLimits(new TreeSet<>(List.of(0)), new TreeSet<>(), 1, 0, 0, List.of()));
        assertThat(group.remove()).isTrue();
    }

    @Test
    void aNodeWhoseAllocationSomebodyTidiedAwayGetsItAnew() throws IOException {
        ControlGroups groups = KernelGroups.orSkip(UUID.randomUUID().toString());
        groups.close();
        ControlGroup group = groups.of("a-1");
        group.create(ALL_ON_CORE_0);
        assertThat(groups.present()).containsExactly("a-1");
        assertThat(group.remove()).isTrue();
        groups.close();
    }

    @Test
    void whatAKilledAgentLeftIsRemovedUnlessSomethingRunsInIt() throws IOException, InterruptedException {
        ControlGroups groups = KernelGroups.orSkip(UUID.randomUUID().toString());
        ControlGroups live = ofAgent(CgroupOwner.own(Path.of("/proc")).orElseThrow());
        CgroupOwner gone = killed();
        ControlGroups left = ofAgent(gone);
        ControlGroups used = ofAgent(gone);
        Path procsFile = used.of("a-1").procsFiles().get(0);
        Process task = new ProcessBuilder("sh", "-c", "echo 0 >" + procsFile + " && echo in && exec cat").start();
        assertThat(task.inputReader().readLine()).isEqualTo("in");

        groups.sweep();
        assertThat(left.present()).isEmpty();
        assertThat(live.present()).containsExactly("a-1");
        assertThat(used.present()).containsExactly("a-1");

        task.destroyForcibly().waitFor();
        groups.sweep();
        assertThat(used.present()).isEmpty();
        assertThat(live.of("a-1").remove()).isTrue();
        live.close();
        groups.close();
        assertThat(procsFile.resolve("../..").normalize()).doesNotExist();
    }

    /** A node with one group, in use by that process. */
    private static ControlGroups ofAgent(CgroupOwner agent) throws IOException {
        ControlGroups groups = KernelGroups.orSkip(UUID.randomUUID().toString());
        ControlGroup group = groups.of("a-1");
        group.create(ALL_ON_CORE_0);
        Path nodeCgroup = group.procsFiles().get(0).resolve("../..").normalize();
        Files.delete(nodeCgroup.resolve(
                CgroupOwner.own(Path.of("/proc")).orElseThrow().group()));
        Files.createDirectory(nodeCgroup.resolve(agent.group()));
        return groups;
    }

    private static CgroupOwner killed() throws IOException, InterruptedException {
        Process process = new ProcessBuilder("cat").start();
        CgroupOwner own = CgroupOwner.own(Path.of("/proc")).orElseThrow();
        CgroupOwner user = new CgroupOwner(own.space(), process.pid(), own.startTicks());
        process.destroyForcibly().waitFor();
        return user;
    }

    @Test
    void aGroupThatTheKernelRefusesLeavesNothing() throws IOException {
        ControlGroups groups = KernelGroups.orSkip(UUID.randomUUID().toString());
        ControlGroup group = groups.of("a-1");
        assertThatThrownBy(() -> group.create(
                        new CgroupLimits(new TreeSet<>(List.of(4_000)), new TreeSet<>(), 0, 0, 0, List.of())))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cpuset.cpus: 4000 refused by the kernel");
        assertThat(groups.present()).isEmpty();
        group.create(NOTHING);
        assertThat(group.remove()).isTrue();
    }

    @Test
    void aNumaNodeThatTheNodesCgroupLacksIsLeftOut() throws IOException {
        try (ControlGroups groups = KernelGroups.orSkip(UUID.randomUUID().toString())) {
            assumeTrue(groups.version().equals("v1"), "cgroup v2 accepts every NUMA node that the firmware lists");
            ControlGroup group = groups.of("a-1");
            group.create(new CgroupLimits(new TreeSet<>(), new TreeSet<>(List.of(0, 63)), 0, 0, 0, List.of()));
            assertThat(group.procsFiles().stream()
                            .map(file -> file.resolveSibling("cpuset.mems"))
                            .filter(Files::exists))
                    .singleElement(InstanceOfAssertFactories.PATH)
                    .hasContent("0");
            assertThat(group.remove()).isTrue();
        }
    }

    @Test
    void readsTheNumbersOfDeviceNodes() {
        assertThat(DeviceNode.of(Path.of("/dev/null"))).hasToString("Optional[c 1:3]");
        assertThat(DeviceNode.of(root)).isEmpty();
        assertThat(DeviceNode.of(root.resolve("nothing"))).isEmpty();
    }

    @Test
    void oomAndSwapSettingsReachTheKernel() throws IOException {
        try (ControlGroups groups = KernelGroups.orSkip(UUID.randomUUID().toString())) {
            ControlGroup group = groups.of("a-1");
            group.create(ALL_ON_CORE_0);
            group.create(new CgroupLimits(new TreeSet<>(), new TreeSet<>(), 0, 2 << 20, 0, List.of()));
            Path directory = group.procsFiles().stream()
                    .map(Path::getParent)
                    .filter(cgroup -> Files.exists(cgroup.resolve("memory.stat")))
                    .findFirst()
                    .orElseThrow();
            boolean unified = groups.version().equals("v2");
            assertThat(directory.resolve(unified ? "memory.oom.group" : "memory.swappiness"))
                    .hasContent(unified ? "1" : "0");
            Path swap = directory.resolve(unified ? "memory.swap.max" : "memory.memsw.limit_in_bytes");
            if (Files.exists(swap)) {
                assertThat(swap).hasContent(unified ? "0" : "2097152");
            }
            assertThat(group.remove()).isTrue();
        }
    }
}
