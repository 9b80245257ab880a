package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Shows what a member cannot do on a secured cluster without any setting. Each case has a tenant of its own. */
@Tag("slow")
class MemberBoundsTest {
    @TempDir
    private static Path directory;

    private static SecuredCluster cluster;
    private static String admin;

    @BeforeAll
    static void start() {
        cluster = new SecuredCluster(directory);
        admin = cluster.bootstrapToken;
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static String member(String tenant) {
        return cluster.token("in-" + tenant + " --role member --tenant " + tenant);
    }

    private static String run(String token, String line) {
        SecuredCluster.Result result = cluster.ssctl(token, line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.out().strip();
    }

    private static String refusal(String token, String line) {
        SecuredCluster.Result result = cluster.ssctl(token, line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isNotZero();
        return result.err();
    }

    private static Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    @Test
    void aNameMeansOnesOwnJobBeforeAColleagues() throws IOException {
        String alice = member("names");
        String bob = cluster.token("colleague --tenant names");
        run(alice, "job run --name prepare -- true");
        run(alice, "job cancel prepare");
        run(bob, "job run --name prepare -- true");

        assertThat(run(alice, "job get prepare")).contains("CANCELLED");
        assertThat(run(bob, "job get prepare")).contains("PENDING");
        Path train = file("train.yaml", "{name: train, command: 'true', dependencies: {afterOk: [prepare]}}");
        run(alice, "job submit -f " + train);
        refusal(alice, "job wait train");
        assertThat(run(alice, "job get train")).contains("CANCELLED");
        run(bob, "job run --name only-his -- true");
        assertThat(run(alice, "job get only-his")).contains("PENDING");
    }

    @Test
    void everyWayOfSubmittingGetsTheSameDefaults() throws IOException {
        String member = member("sizes");
        run(member, "job run --name typed -- true");
        run(member, "job submit -f " + file("job.yaml", "{name: filed, command: 'true'}"));
        run(member, "job submit -f " + file("array.yaml", "{name: many, command: 'true', array: {indices: 0-1}}"));
        run(member, "job submit -f " + file("kubernetes.yaml", """
                apiVersion: batch/v1
                kind: Job
                metadata: {name: translated}
                spec:
                  template:
                    spec:
                      restartPolicy: Never
                      containers: [{name: main, image: busybox, command: ["true"]}]
                """));
        String script = run(member, "slurm sbatch --parsable --wrap true");

        for (String job : new String[] {"typed", "filed", "many_1", "translated"}) {
            assertThat(run(member, "job get " + job + " -o yaml"))
                    .containsPattern("cpu: .?100m")
                    .containsPattern("memory: .?1Gi");
        }
        assertThat(run(member, "slurm squeue -h -j " + script + " -o %C,%m")).isEqualTo("1,1G");
    }

    @Test
    void onlyAnOperatorRaisesAPriority() throws IOException {
        String member = member("ranks");
        String service = "service: {name: chat, replicas: 1, template: {priority: 1, ports: [http], command: serve}}";
        run(member, "job run --name low --priority -5 --array 0-3 -- true");
        run(member, "job update low --priority 0");

        for (String line : new String[] {
            "job run --priority 1 -- true",
            "job run --priority 1 --array 0-3 -- true",
            "job update low --priority 1",
            "job update low_2 --priority 1",
            "slurm sbatch --nice=-1 --wrap true",
            "slurm sbatch --priority=2001 --wrap true",
            "apply -f " + file("service.yaml", service)
        }) {
            assertThat(refusal(member, line)).contains("at most 0", "maxPriority");
        }

        String number = run(member, "slurm sbatch --parsable --wrap true");
        run(admin, "slurm scontrol update JobId=" + number + " Nice=-9");
        run(member, "job update " + number + " --priority 8");
        assertThat(refusal(member, "job update " + number + " --priority 9")).contains("at most 0");
        run(member, "slurm scancel " + number);
        assertThat(refusal(member, "slurm scontrol requeue " + number)).contains("at most 0");

        run(admin, "tenant create ranks --max-priority 5");
        run(member, "job run --priority 5 -- true");
    }

    @Test
    void onlyAnOperatorReleasesAnOperatorsHold() {
        String member = member("holds");
        String number = run(member, "slurm sbatch --parsable --hold --wrap true");
        String reason = "slurm squeue -h -o %r -j " + number;

        run(admin, "slurm scontrol hold " + number);
        run(member, "job hold " + number);
        run(member, "slurm scontrol requeuehold " + number);
        run(member, "slurm scancel " + number);
        run(member, "slurm scontrol requeue " + number);
        assertThat(refusal(member, "job release " + number)).contains("held by an operator");
        refusal(member, "slurm scontrol release " + number);
        refusal(member, "slurm scontrol update JobId=" + number + " Priority=1000");
        assertThat(run(member, reason)).isEqualTo("JobHeldAdmin");

        run(admin, "slurm scontrol release " + number);
        run(admin, "slurm scontrol uhold " + number);
        assertThat(run(member, reason)).isEqualTo("JobHeldUser");
        run(member, "slurm scontrol release " + number);
    }

    @Test
    void anOperatorsHoldCoversTheElementsOfAnArray() {
        String member = member("arrays");
        run(member, "job run --name part --array 0-3 -- true");
        run(admin, "job hold --tenant arrays part_1");
        run(member, "job hold part");
        run(member, "job release part");
        assertThat(run(member, "job get part_1 -o yaml")).contains("heldByOperator: true");
        assertThat(run(member, "job get part_0 -o yaml")).doesNotContain("held:");

        String whole = run(member, "slurm sbatch --parsable --array 0-9999%2 --wrap true");
        run(member, "slurm scancel " + whole + "_0");
        run(admin, "slurm scontrol hold " + whole);
        run(member, "slurm scontrol requeue " + whole + "_0");
        for (String id : new String[] {"", "_0", "_1", "_9000"}) {
            assertThat(refusal(member, "job release " + whole + id)).contains("held by an operator");
        }
    }

    @Test
    void anOwnerCannotRaiseWhatAnOperatorHasLowered() {
        String member = member("lowered");
        String number = run(member, "slurm sbatch --parsable -t 100 --wrap true");
        String update = "slurm scontrol update JobId=" + number;

        run(admin, update + " Nice=500");
        assertThat(refusal(member, update + " Nice=0")).contains("an operator");
        run(member, update + " TimeLimit=200");
        run(admin, update + " TimeLimit=2");
        run(member, update + " Nice=600 TimeLimit=1");
        run(member, "slurm scancel " + number);
        run(member, "slurm scontrol requeue " + number);
        assertThat(refusal(member, update + " TimeLimit=100")).contains("an operator");
        run(member, update + " Nice=500 TimeLimit=2");

        run(admin, update + " Nice=0 TimeLimit=100");
    }

    @Test
    void onlyItsOwnersRequeueCostsAFinishedJobItsPlace() {
        String member = member("places");
        String number = run(member, "slurm sbatch --parsable --wrap true");

        run(member, "slurm scancel " + number);
        run(admin, "slurm scontrol requeue " + number);
        assertThat(run(member, "job get " + number + " -o yaml")).doesNotContain("requeued:");

        run(member, "slurm scancel " + number);
        run(member, "slurm scontrol requeue " + number);
        assertThat(run(member, "job get " + number + " -o yaml")).contains("requeued:");
    }

    @Test
    void aLoweredPriorityCoversTheElementsOfAnArray() {
        String member = member("demoted");
        run(member, "job run --name part --array 0-3 -- true");
        run(admin, "job update --tenant demoted part_1 --priority -9");
        run(member, "job update part --priority -1");
        assertThat(run(member, "job get part_1 -o yaml")).contains("priority: -9");
        assertThat(run(member, "job get part_0 -o yaml")).contains("priority: -1");

        String whole = run(member, "slurm sbatch --parsable --array 0-9999%2 --wrap true");
        run(member, "slurm scancel " + whole + "_0");
        run(admin, "job update --tenant demoted " + whole + " --priority -9");
        run(member, "slurm scontrol requeue " + whole + "_0");
        assertThat(run(member, "job get " + whole + "_0 -o yaml")).contains("priority: -9");
        for (String id : new String[] {"", "_0", "_1", "_9000"}) {
            assertThat(refusal(member, "job update " + whole + id + " --priority 0"))
                    .contains("an operator");
        }
    }

    @Test
    void aGracePeriodIsBounded() {
        String member = member("patient");
        run(member, "job run --stop-grace 2m -- true");
        assertThat(refusal(member, "job run --stop-grace 1h -- true")).contains("at most 2 min", "maxStopGrace");

        run(admin, "tenant create patient --max-stop-grace 1h --max-checkpoint-grace 1m");
        run(member, "job run --stop-grace 1h -- true");
        assertThat(run(member, "tenant get patient")).containsPattern("Max checkpoint grace: +1m");
    }
}
