package io.surestate.agent.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.agent.host.Tools;
import io.surestate.agent.launch.Containers;
import io.surestate.api.v1.ExecStart;
import io.surestate.api.v1.StepContainer;
import io.surestate.api.v1.TaskState;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The containers of steps, for an account that is not root, with and without a sandbox. */
@Tag("safety")
class StepContainersTest extends StepContainerFixture {
    @ParameterizedTest
    @ValueSource(strings = {"", "alice"})
    void theRanksShareOneContainerThatEndsWithThem(String principal) throws Exception {
        startJob(principal);
        startTiny(
                "source " + root.resolve("data"),
                "target /link/data",
                "flags ",
                "source " + root.resolve("data"),
                "target /ro",
                "flags ro");

        assertThat(run(
                        "id -un; pwd; echo $FLAVOR $KEPT $SURESTATE_JOB; touch /bin/new data/made; touch /ro/x || echo refused; grep CapEff /proc/self/status; setsid tail -f /dev/null >/dev/null 2>&1 &",
                        "variable FLAVOR=host",
                        "variable KEPT=host",
                        "container-env KEPT"))
                .startsWith("nobody", "/work", "of the image host j", "refused", "CapEff:\t0000000000000000");
        assertThat(Files.getOwner(root.resolve("data/made")).getName()).isEqualTo("nobody");
        assertThat(processes("tail")).isEmpty();
        assertNothingIsLeft();

        startTiny();
        List<String> seen =
                run("echo $(readlink /proc/self/ns/user) $(stat -c %d /dev/shm) $(ls /bin/new 2>&1)", "rank 1");
        assertThat(seen).hasSize(2).containsOnly(seen.get(0));
        assertThat(seen.get(0)).contains("/bin/new: No such file");
    }

    @Test
    void aConfinedRankCannotMakeNamespaces() throws Exception {
        startJob("alice");
        startTiny("confined 1");
        assertThat(run(
                        "grep CapBnd /proc/self/status; unshare -U true 2>&1; wc -c </proc/keys; echo ok >/dev/shm/f",
                        "confined 1"))
                .containsExactly(
                        "CapBnd:\t00000000800405fb", "unshare: unshare(0x10000000): Operation not permitted", "0");
    }

    @Test
    void rootIsRemappedAndTheImageReadOnlyOnRequest() throws Exception {
        startJob("alice");
        startTiny("remap-root 1", "read-only 1");

        assertThat(run(
                        "id -u; pwd; touch /tmp/f && chown 7:7 /tmp/f && echo owned; touch /f 2>&1; cat /etc/shadow 2>/dev/null; true",
                        "container-entrypoint 1",
                        "container-workdir /etc"))
                .containsExactly("entry point", "0", "/etc", "owned", "touch: /f: Read-only file system");
    }

    @Test
    void aNamedContainerIsJoinedWhileItRunsAndKeepsItsFiles() throws Exception {
        startJob("");
        assertThat(start("", "name a").lines()).singleElement().asString().contains("container a: not on this node");
        startTiny("name a", "source tmpfs", "target /memory", "flags ");
        Process first = launch("echo disk >/f; echo memory >/memory/f; mkfifo /go; echo up; read line </go");
        assertThat(first.inputReader().readLine()).isEqualTo("up");
        real.restart("two");

        assertThat(start("", "name a", "mode create").lines())
                .singleElement()
                .asString()
                .contains("exists already");
        assertThat(start("", "name a", "mode no_exec").lines())
                .singleElement()
                .asString()
                .contains("runs already", "no_exec");
        assertThat(start("", "name a", "mode exec", "image /other.sqsh", "read-only 1")
                        .lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("keeps its image", "tiny.sqsh"),
                        line -> assertThat(line).contains("stays writable"));
        assertThat(run("cat /f /memory/f; echo >/go")).containsExactly("disk", "memory");
        assertThat(first.waitFor()).isZero();

        assertThat(start("", "name a", "mode exec").lines())
                .singleElement()
                .asString()
                .contains("not running");
        assertThat(start("", "name a", "mode no_exec").exitCode()).isZero();
        assertThat(run("cat /f; ls /memory")).containsExactly("disk");
        assertNothingIsLeft();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true | No such file
            cp tiny.sqsh bad.sqsh; chmod 600 bad.sqsh | Permission denied
            : >bad.sqsh | not a squashfs file
            mkfifo bad.sqsh | not a squashfs file
            head -c 5000 tiny.sqsh >bad.sqsh | truncated, 5000 of
            head -c 96 tiny.sqsh >bad.sqsh; truncate -r tiny.sqsh bad.sqsh | squashfuse:
            cp tiny.sqsh bad.sqsh; truncate -s 2G bad.sqsh | at most containers.imageSize
            """)
    void aBadImageFailsWithItsName(String making, String reason) throws Exception {
        startJob("alice");
        shell(making);

        Result result = start("", "image " + root.resolve("bad.sqsh"));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.lines())
                .singleElement()
                .asString()
                .contains("image " + root.resolve("bad.sqsh") + ": ", reason);
        assertNothingIsLeft();
    }

    @Test
    void aMountNeedsTheAccountsOwnAccess() throws Exception {
        startJob("alice");
        shell("mkdir -m 700 private; mkdir private/inner");

        for (Path source : List.of(root.resolve("private/inner"), root.resolve("agent/images"))) {
            assertThat(start("", "image " + root.resolve("tiny.sqsh"), "source " + source, "target /m", "flags ")
                            .lines())
                    .singleElement()
                    .asString()
                    .contains("mount source " + source);
        }
        assertNothingIsLeft();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "alice"})
    void anImageOfTheCacheStaysUnchangedAndGetsTheDriver(String principal) throws Exception {
        assumeTrue(Tools.path("umoci").isPresent(), "umoci is missing: run .ci/packages");
        shell("""
                umoci init --layout oci; umoci new --image oci:1; umoci insert --image oci:1 image /
                umoci config --image oci:1 --config.env FLAVOR=layout --config.workingdir /new; chmod -R a+rX oci
                echo driver >libcuda.so.9
                printf '#!/bin/sh\\nln -s "$1" "$(sed '"'"'s/.*"bundle":"//; s/".*//'"'"')/root/bin/$NAME"' >hook; chmod 755 hook
                cat >cdi/nvidia.yaml <<END
                cdiVersion: 0.5.0
                kind: nvidia.com/gpu
                devices: [{name: GPU-1, containerEdits: {env: [DRIVER=9]}}]
                containerEdits:
                  mounts: [{hostPath: $PWD/libcuda.so.9, containerPath: /bin/libcuda.so.9, options: [ro, bind]}]
                  hooks: [{hookName: createContainer, path: $PWD/hook, args: [hook, libcuda.so.9], env: [NAME=libcuda.so]}]
                END
                """);
        startJob(principal);
        String image = root.resolve("oci") + ":1";
        assertThat(start("", "image " + image)).isEqualTo(new Result(75, List.of(image)));
        assertThat(start(image, "image " + image)).isEqualTo(new Result(0, List.of()));

        assertThat(run("pwd; echo $FLAVOR $DRIVER; cat /bin/libcuda.so; touch /bin/mine"))
                .containsExactly("/new", "layout 9", "driver");
        assertThat(Containers.used(root.resolve("agent/tasks"))).hasSize(1);
        try (Stream<Path> cached = Files.walk(root.resolve("agent/images"))) {
            assertThat(cached.map(file -> String.valueOf(file.getFileName())))
                    .contains("busybox")
                    .doesNotContain("mine");
        }
        assertNothingIsLeft();
    }

    @Test
    void aStartThatWasKilledIsRepeated() throws Exception {
        shell("""
                mkfifo -m 666 data/go; printf '#!/bin/sh\\nread line <%s\\n' "$PWD/data/go" >hook; chmod 755 hook
                echo "{cdiVersion: 0.5.0, kind: a/b, devices: [{name: GPU-1, containerEdits: {hooks: [{hookName: createContainer, path: $PWD/hook}]}}]}" >cdi/a.yaml
                """);
        startJob("");
        Process killed = exec(ExecStart.newBuilder()
                .addAllCommand(List.of("surestate-container", "start", "s1", "image " + root.resolve("tiny.sqsh")))
                .setContainer(StepContainer.getDefaultInstance()));
        try (OutputStream hookWaits = Files.newOutputStream(root.resolve("data/go"))) {
            killed.destroyForcibly().waitFor();
            hookWaits.write('\n');
        }
        Files.delete(root.resolve("cdi/a.yaml"));

        startTiny();

        assertThat(run("pwd")).containsExactly("/work");
        assertNothingIsLeft();
    }

    @Test
    void theRanksKeepTheirFilesWhileTheJobStops() throws Exception {
        startJob("");
        startTiny("source " + root.resolve("data"), "target /data", "flags ");
        Process step =
                launch("trap 'sleep 1; cat /etc/rc >/data/saved; exit' TERM; echo up; while :; do sleep 0.1; done");
        assertThat(step.inputReader().readLine()).isEqualTo("up");

        real.driver().stop("a-1", 600_000);
        real.awaitState("a-1", TaskState.TASK_STATE_CANCELLED);

        assertThat(root.resolve("data/saved")).content().contains("entry point");
        assertNothingIsLeft();
    }

    @Test
    void ranksGetTheVariablesOfPyTorchOrOfTheirOwnJob() throws Exception {
        startJob("alice");
        String print =
                "echo $RANK $LOCAL_RANK $WORLD_SIZE $MASTER_ADDR ${MASTER_PORT:+port} omp=$OMP_NUM_THREADS $LANG $LOCAL_WORLD_SIZE $NODE_RANK $SLURM_NTASKS_PER_NODE $HYDRA_ENV $OMPI_MCA_plm";
        List<String> common = Stream.of(
                        "SLURM_PROCID=3",
                        "SLURM_LOCALID=0",
                        "SLURM_NODEID=1",
                        "SLURM_GTIDS=3,4,5",
                        "SLURM_STEP_NUM_TASKS=6",
                        "SLURM_STEP_NUM_NODES=2",
                        "LANG=C",
                        "HYDRA_ENV=none",
                        "RANK=9")
                .map(variable -> "variable " + variable)
                .toList();
        List<String> printed = new ArrayList<>();

        for (String field : List.of("variable OTHER=1", "variable PYTORCH_VERSION=2", "own-job 1")) {
            startTiny();
            printed.addAll(run(
                    print,
                    Stream.concat(common.stream(), Stream.of("first-host h", field))
                            .toArray(String[]::new)));
        }

        assertThat(printed)
                .containsExactly("9 omp= ^slurm", "3 0 6 h port omp=1 ^slurm", "3 0 6 h port omp= C 3 1 3 ^slurm");
    }
}
