package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The layouts of the manual's page on job classes, on three servers with a real agent. */
@Tag("slurm")
class JobClassesTest {
    private static String run(SecuredCluster cluster, String token, String line) {
        SecuredCluster.Result result = cluster.ssctl(token, line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.out().strip();
    }

    @Test
    void everyExampleOfTheManualIsAccepted(@TempDir Path directory) throws IOException {
        List<String> examples = Pattern.compile("(?s)```yaml\n(.*?)```")
                .matcher(Files.readString(Repository.file("docs/operate/classes.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        try (SecuredCluster cluster = new SecuredCluster(directory)) {
            String admin = cluster.bootstrapToken;
            String alice = cluster.token("alice --role user --tenant vision");
            assertThat(examples).hasSizeGreaterThanOrEqualTo(3);
            for (String example : examples) {
                run(cluster, admin, "apply -f " + Files.writeString(directory.resolve("example.yaml"), example));
            }
            Files.writeString(directory.resolve("all.yaml"), run(cluster, admin, "get jobclasses -o yaml"));
            assertThat(run(cluster, admin, "apply -f " + directory.resolve("all.yaml"))
                            .lines())
                    .allMatch(line -> line.endsWith("unchanged"));

            assertThat(cluster.ssctl(alice, "slurm sbatch -p debug -t 31 --wrap true")
                            .err())
                    .contains("maxTimeLimit of class debug", "partitions that allow it: batch");
            assertThat(cluster.ssctl(alice, "slurm sbatch -p dbug --wrap true").err())
                    .contains("--partition: \"dbug\"", "one that sinfo lists");
            assertThat(cluster.ssctl(alice, "slurm sbatch --qos high --wrap true")
                            .err())
                    .contains("PERMISSION_DENIED");
            assertThat(cluster.ssctl(alice, "job run --class none -- true").err())
                    .contains("PERMISSION_DENIED");
            String number = run(cluster, alice, "slurm sbatch --parsable --hold -p debug --wrap true");
            assertThat(run(cluster, alice, "slurm squeue -h -o %P,%q,%l -j " + number))
                    .isEqualTo("debug,normal,30:00");
            assertThat(run(cluster, alice, "job get -o yaml " + number)).contains("SLURM_JOB_QOS");
            assertThat(run(cluster, alice, "slurm sacct -nP -q normal -o Partition,QOS -j " + number))
                    .isEqualTo("debug|normal");
            assertThat(run(cluster, alice, "slurm sacctmgr -nP show qos format=Name,Priority,MaxTRESPU,MaxSubmitPU")
                            .lines())
                    .containsExactly("high|10|gres/gpu=32|20", "normal|0|gres/gpu=8|");
            assertThat(run(cluster, alice, "slurm sacctmgr -nP show qos high format=Name,Account"))
                    .isEqualTo("high|vision");
            assertThat(run(cluster, alice, "slurm sacctmgr -nP show qos cluster=other"))
                    .isEmpty();
            assertThat(run(cluster, alice, "slurm sacctmgr -nP show user withassoc format=Account,QOS"))
                    .isEqualTo("vision|normal");
            assertThat(run(cluster, alice, "slurm scontrol -o show partition scavenge"))
                    .contains("PreemptMode=REQUEUE");
        }
    }

    @Test
    void aScriptWithoutNodesGetsTheMinimumOfTheDefaultPartitionAndEachWarningOnce(@TempDir Path directory)
            throws IOException {
        try (SecuredCluster cluster = new SecuredCluster(directory)) {
            String alice = cluster.token("alice --role user --tenant vision");
            run(
                    cluster,
                    cluster.bootstrapToken,
                    "apply -f "
                            + Files.writeString(
                                    directory.resolve("c.yaml"),
                                    "jobclass: {name: wide, default: true, minJob: {nodes: 3}, maxTimeLimit: 1h}"));

            assertThat(cluster.ssctl(alice, "slurm sbatch --hold --exclusive=topo --wrap true")
                            .err())
                    .containsOnlyOnce("--exclusive=topo");
            assertThat(cluster.ssctl(alice, "slurm sbatch --hold -N 2 --wrap true")
                            .err())
                    .contains("minJob of class wide");
            assertThat(cluster.ssctl(alice, "slurm sbatch --hold -t 61 --wrap true")
                            .err())
                    .contains("maxTimeLimit of class wide");
            assertThat(run(cluster, alice, "slurm squeue -h -o %P,%D")).isEqualTo("wide,3");
        }
    }

    @Test
    void aLimitHoldsUnderANewLeader(@TempDir Path directory) throws IOException {
        try (SecuredCluster cluster = new SecuredCluster(directory);
                ProcessCluster agents = ProcessCluster.of(cluster.layout)) {
            agents.addAgentConfig(
                    "n1",
                    "drivers: {accounts: {alice: %1$s, bob: %1$s}, isolateJobs: false}"
                            .formatted(System.getProperty("user.name")));
            agents.startAgent("n1", "0", "1Gi");
            String alice = cluster.token("alice --role user --tenant vision");
            String bob = cluster.token("bob --role user --tenant vision");
            run(
                    cluster,
                    cluster.bootstrapToken,
                    "apply -f "
                            + Files.writeString(
                                    directory.resolve("c.yaml"),
                                    "jobclass: {name: batch, default: true, nodes: [n1], perUser: {runningJobs: 1}}"));
            await().atMost(SecuredCluster.PATIENCE)
                    .until(() -> cluster.api(alice).readyNodes() == 1);
            String submit = "job run --cpu 100m --memory 64Mi --name %s -- sleep 600";
            run(cluster, alice, submit.formatted("first"));
            run(cluster, alice, submit.formatted("second"));
            await().atMost(SecuredCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(run(cluster, alice, "slurm squeue -h -o %r"))
                            .contains("QOSMaxJobsPerUserLimit"));

            int leader = cluster.leader();
            cluster.servers.restart(leader);
            run(cluster, bob, submit.formatted("his"));

            await().atMost(SecuredCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(run(cluster, alice, "slurm squeue -h -t R -o %u")
                                    .lines())
                            .containsExactlyInAnyOrder("alice", "bob"));
            assertThat(run(cluster, alice, "job explain second")).contains("user alice in class batch");
            assertThat(run(cluster, cluster.bootstrapToken, "cluster queue --min-run-time=500ms"))
                    .containsPattern("Minimum run time: +500ms");
            assertThat(run(cluster, cluster.bootstrapToken, "cluster queue --user-fair-share=true --min-run-time=10m"))
                    .containsPattern("Minimum run time: +10m");
            assertThat(run(cluster, alice, "queue --complete")).contains("second");
            await().atMost(SecuredCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(run(cluster, alice, "slurm sshare -nPaU -o User,NormShares")
                                    .lines())
                            .containsExactly("alice|0.500000", "bob|0.500000"));
            run(cluster, alice, "job cancel first");
            await().atMost(SecuredCluster.PATIENCE)
                    .untilAsserted(() -> assertThat(run(cluster, alice, "slurm squeue -h -t R -o %j"))
                            .contains("second"));

            Path emptied = Files.writeString(
                    directory.resolve("c.yaml"), "jobclass: {name: batch, default: true, nodes: [n2]}");
            assertThat(cluster.ssctl(cluster.bootstrapToken, "apply -f " + emptied)
                            .err())
                    .contains("no node is in the partition batch");
            assertThat(run(cluster, alice, "slurm sinfo -h -o %P,%D,%t")).isEqualTo("batch*,0,n/a");
            assertThat(cluster.ssctl(alice, submit.formatted("third")).err()).contains("UNSATISFIABLE");
        }
    }
}
