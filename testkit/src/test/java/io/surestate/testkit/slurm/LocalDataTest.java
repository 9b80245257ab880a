package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** Storage and data sets on two nodes of a secured cluster, in isolated tasks, containers and steps. Bob's jobs run as nobody. */
@Tag("slurm")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LocalDataTest {
    private static final String RUN = "ssctl job run --follow --memory 128Mi ";

    private Optional<SlurmSite> site = Optional.empty();
    private Path root;

    /** The directory is on a disk, because the container of an ordinary account is built without /dev/shm. */
    @BeforeAll
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS, factory = TempDirFactory.Standard.class) Path directory)
            throws Exception {
        assumeTrue(
                System.getProperty("user.name").equals("root")
                        && Stream.of("/usr/bin/squashfuse", "/usr/bin/mksquashfs", "/usr/bin/busybox", "/usr/sbin/runc")
                                .allMatch(tool -> Files.exists(Path.of(tool))),
                "needs root, runc, squashfuse, squashfs-tools and busybox-static: run .ci/packages");
        root = directory;
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path disk = Files.createDirectory(root.resolve("nvme"));
        site = Optional.of(new SlurmSite(root));
        for (String node : List.of("n1", "n2")) {
            site.get()
                    .addAgentConfig(
                            node,
                            "storage: {disks: [{path: '%1$s', size: 1Gi}], dataSetDir: '%1$s', dataSetCacheSize: %2$s}"
                                    .formatted(disk, node.equals("n1") ? "8Mi" : "32Mi"));
        }
        site.get().startNodes(2);
        run("""
                umask 022; mkdir -p image/bin model private; mkdir -m 777 out; echo weights >model/file; echo secret >private/file; chmod 700 private
                cp /usr/bin/busybox image/bin; image/bin/busybox --install image/bin; mksquashfs image tiny.sqsh -quiet -no-progress
                cat >model/probe <<'END'
                cat $SURESTATE_DATA_W/file
                touch $SURESTATE_DATA_W/new 2>/dev/null || echo read-only
                echo $SURESTATE_NODE >>$SURESTATE_STORAGE_DIR/note && cat $SURESTATE_STORAGE_DIR/note
                END
                """);
    }

    @AfterAll
    void end() {
        site.ifPresent(SlurmSite::close);
    }

    private List<String> run(String script) throws Exception {
        return site.orElseThrow().run(root, script);
    }

    @Test
    void aTaskAndItsContainersFindTheirDirectories() throws Exception {
        assertThat(run("""
                cat >job.yaml <<END
                name: contained
                groups:
                  - name: main
                    image: $PWD/image
                    nodeSelector: [name=n1]
                    resources: {memory: 128Mi, storage: 10Mi}
                    dataSets: [{name: w, path: $PWD/model/, version: v1}]
                    initContainers: [{name: first, command: [sh, -c, 'echo init >\\$SURESTATE_STORAGE_DIR/note']}]
                    command: [sh, /run/surestate/data/w/probe]
                END
                bob ssctl job submit -f job.yaml --wait >/dev/null; bob ssctl job logs contained
                find nvme/ss-* -mindepth 1
                """)).containsExactly("weights", "read-only", "init", "n1");
    }

    @Test
    void eachStepFindsTheDirectoriesOfItsNode() throws Exception {
        assertThat(run("""
                cat >job.sh <<'END'
                #!/bin/bash -e
                #SBATCH -N2 --mem=256M --tmp=10M --data-set=w=model@1 -o out/steps.out
                srun -l sh -c 'sh $SURESTATE_DATA_W/probe' | sort
                srun -l --container-image=./tiny.sqsh sh -c 'sh $SURESTATE_DATA_W/probe' | sort
                END
                bob sbatch -QW job.sh || true; cat out/steps.out
                """))
                .containsExactly(
                        "0: n1",
                        "0: read-only",
                        "0: weights",
                        "1: n2",
                        "1: read-only",
                        "1: weights",
                        "0: n1",
                        "0: n1",
                        "0: read-only",
                        "0: weights",
                        "1: n2",
                        "1: n2",
                        "1: read-only",
                        "1: weights");
    }

    @Test
    void nobodyGetsOrSeesWhatTheyCouldNotRead() throws Exception {
        assertThat(run("""
                %1$s --node-selector name=n1 --data-set w=private@1 -- sh -c 'cat $SURESTATE_DATA_W/file'
                bob %1$s --node-selector name=n1 --name denied --data-set w=private@1 -- true >/dev/null 2>&1 || true
                bob ssctl get job denied -o json | grep -o 'DATA_SET_FAILED\\|data set w: .*private: Permission denied' | sort -u
                %1$s --name hidden --node-selector name=n1 --data-set w=nvme/surestate-datasets-n1@1 -- true 2>&1 | grep -o 'hidden from tasks' | uniq
                bob %1$s --node-selector name=n1 -- sh -c "ls $PWD/nvme/surestate-datasets-n1 | wc -l"
                """.formatted(RUN)))
                .containsExactly(
                        "secret",
                        "DATA_SET_FAILED",
                        "data set w: " + root + "/private: Permission denied",
                        "hidden from tasks",
                        "0");
    }

    @Test
    void aSmallCacheCostsNoAttemptAndOnlyASetThatFitsNowhereFails() throws Exception {
        assertThat(run("""
                mkdir -m 755 large huge; head -c 16M /dev/zero >large/file; head -c 40M /dev/zero >huge/file; chmod 644 large/file huge/file
                sbatch -Q -J busy --exclusive -w n2 --mem=64M -o /dev/null --wrap "sleep 600"
                until squeue -h -n busy -t R | grep -q .; do sleep 0.5; done
                bob ssctl job run --name large --memory 64Mi --data-set w=large@1 -- printenv SURESTATE_NODE >/dev/null
                until bob squeue -h -n large -o %r | grep -o 'No room for data sets'; do sleep 0.5; done
                bob ssctl get job large | grep -o 'found no room for its data.*\\|1 node has no room for its data sets of 17Mi in 2 files' | sort -u
                scancel -n busy
                bob ssctl job wait large >/dev/null; bob ssctl job logs large
                for job in 1 2; do
                  bob ssctl job run --follow --memory 64Mi --data-set w=large@1 -- sh -c 'echo $SURESTATE_NODE $SURESTATE_ATTEMPT'
                done
                bob ssctl job run --follow --name huge --memory 64Mi --data-set w=huge@1 -- true >/dev/null 2>&1 || true
                bob ssctl get job huge -o json | grep -o 'DATA_SET_FAILED\\|no node can hold its data sets' | sort -u
                """))
                .containsExactly(
                        "No room for data sets",
                        "1 node has no room for its data sets of 17Mi in 2 files",
                        "found no room for its data 1 time",
                        "n2",
                        "n2 1",
                        "n2 1",
                        "DATA_SET_FAILED",
                        "no node can hold its data sets");
    }

    @Test
    void aJobGoesToTheNodeThatHasItsVersion() throws Exception {
        assertThat(run("""
                for node in n1 n2; do %1$s --node-selector name=$node --data-set w=model@$node -- true; done
                # The usage of a later task arrives in the same heartbeat as the node's data sets.
                for node in n1 n2; do
                  ssctl job run --name on-$node --memory 64Mi --node-selector name=$node -- sleep 600 >/dev/null
                  until ssctl get job on-$node | grep -q 'Memory used'; do sleep 0.5; done
                done
                for node in n2 n1 n2; do %1$s --data-set w=model@$node -- printenv SURESTATE_NODE; done
                scancel --me
                """.formatted(RUN))).containsExactly("n2", "n1", "n2");
    }
}
