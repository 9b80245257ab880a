package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** srun with the options of pyxis, on two nodes. */
@Tag("slurm")
class ContainerStepsTest extends TwoNodeSlurm {
    @Override
    boolean needsHosts() {
        return false;
    }

    @BeforeEach
    void makeImage() throws Exception {
        assumeTrue(
                Stream.of("/usr/bin/squashfuse", "/usr/bin/mksquashfs", "/usr/bin/busybox")
                        .map(Path::of)
                        .allMatch(Files::exists),
                "squashfuse, squashfs-tools or busybox-static is missing: run .ci/packages");
        run("""
                mkdir -p image/bin image/etc; cp /usr/bin/busybox image/bin; image/bin/busybox --install image/bin
                echo FLAVOR=image >image/etc/environment; mksquashfs image tiny.sqsh -quiet -no-progress
                """);
    }

    @Test
    void stepsHaveLabelsInputAndExitCodes() throws Exception {
        assertThat(batch("""
                #SBATCH -N2 -n3
                in=--container-image=./tiny.sqsh
                echo input | FLAVOR=host srun -l $in sh -c 'echo $FLAVOR $SLURM_NODEID $(cat) ${RANK-unset}' | sort
                srun $in sh -c 'exit $((SLURM_PROCID + 3))' || echo $?
                srun -n1 $in python || echo $?
                grep -c "python: No such file or directory in image $PWD/tiny.sqsh" errors.out
                """))
                .containsExactly(
                        "0: image 0 input unset", "1: image 0 input unset", "2: image 1 input unset", "5", "127", "1");
    }

    @Test
    void noTaskStartsIfTheContainerFailsOnOneNode() throws Exception {
        assertThat(batch("""
                #SBATCH -N2
                mkdir /tmp/first-node
                srun --container-image=./tiny.sqsh --container-mounts=/tmp/first-node:/m echo started || echo $?
                grep -c 'mount source /tmp/first-node: No such file' errors.out
                while pgrep -x 'squashfuse(_ll)?' >/dev/null; do sleep 0.1; done
                """)).containsExactly("1", "1");
    }

    @Test
    void aSignalReachesTheRanksAndAnotherTerminalJoinsTheirContainer() throws Exception {
        Files.writeString(project.resolve("job.sh"), """
                #!/bin/sh
                #SBATCH -N2 -o job.out
                srun --container-image=./tiny.sqsh --container-name=main --container-mounts=.:/p sh -c '
                  trap "echo signal; exit" USR1; echo shared >/tmp/f; touch /p/up-$SLURM_PROCID; while :; do sleep 0.1; done'
                """);

        assertThat(run("""
                id=$(sbatch --parsable job.sh)
                until [ -e up-0 -a -e up-1 ]; do sleep 0.1; done
                printf 'cat /tmp/f; tty; exit\\n' | srun --jobid $id --overlap -w n2 --container-name=main --pty sh >terminal.out
                grep -o '^shared\\|/dev/pts' terminal.out
                scancel -s USR1 $id
                while [ -n "$(squeue -h -j $id)" ]; do sleep 0.1; done
                cat job.out
                """)).containsExactly("shared", "/dev/pts", "signal", "signal");
    }

    @Test
    void srunOutsideAJobKeepsThePrefixTheStopAndTheConfinementOfTasks() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/sbin/runc")), "runc is missing: run .ci/packages");
        Files.writeString(project.resolve("image/probe"), """
                grep -E '^(CapBnd|NoNewPrivs|Seccomp):' /proc/self/status
                unshare -U true 2>&1; mount -t tmpfs none /etc 2>/dev/null || echo no mount
                for path in /proc/sys /sys; do grep " $path " /proc/mounts | tail -1 | grep -o ' r[ow],'; done
                wc -c </proc/keys
                """);
        List<String> ofTask = run("ssctl job run --follow --image $PWD/image -- sh /probe");
        assertThat(ofTask).contains("Seccomp:\t2", "no mount");
        assertThat(run("srun --container-image=$PWD/image sh /probe </dev/null"))
                .isEqualTo(ofTask);
        assertThat(run("""
                exec </dev/null; in=--container-image=$PWD/image
                timeout 120 srun -N1 -n2 $in -e errors sh -c '
                  echo out; echo err >&2; touch /tmp/$RANK; [ $RANK = 1 ] || exec sleep 600
                  until [ -e /tmp/0 ]; do sleep 0.1; done; exit 7' >lines || echo $?
                sort lines; grep -cx err errors
                srun -N2 -l -K0 $in sh -c '[ $RANK = 1 ] || exit 3; echo last' || echo $?
                """)).containsExactly("7", "[main/0] out", "[main/1] out", "2", "1: last", "3");
    }

    @Test
    void srunOutsideAJobAndSbatchTakeTheSamePath() throws Exception {
        assertThat(run("""
                srun -N1 -n2 --container-image=./tiny.sqsh --container-mount-home sh -c '
                  touch /tmp/$RANK; until [ -e /tmp/0 -a -e /tmp/1 ]; do sleep 0.1; done
                  echo $RANK $WORLD_SIZE $LOCAL_WORLD_SIZE $SURESTATE_INDEX ${MASTER_PORT:+port} $(ls $HOME/*.sqsh | wc -l)' </dev/null | sort
                sbatch -QW -o job.out --container-image=tiny.sqsh --wrap 'echo $FLAVOR'; cat job.out
                """)).containsExactly("0 2 2 0 port 1", "1 2 2 1 port 1", "image");
    }

    @Test
    void aSavedContainerIsAnImageAlsoAfterATerminal() throws Exception {
        assertThat(run("""
                srun -N2 --container-image=./tiny.sqsh --container-save=one.sqsh sh -c 'echo first >/f' </dev/null
                printf 'echo second >>/f; exit 3\\n' |
                  PYXIS_CONTAINER_SAVE=two.sqsh srun --container-image=./one.sqsh --pty sh >/dev/null || echo $?
                PYXIS_CONTAINER_READONLY=yes srun --container-image=./two.sqsh sh -c 'cat /f; touch /g 2>&1; true' </dev/null
                """)).containsExactly("3", "first", "second", "touch: /g: Read-only file system");
    }
}
