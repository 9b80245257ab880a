package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.cluster.InProcessSsctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Jobs resume from the steps of earlier jobs, and jobs and services read them. */
@Tag("agent")
class EarlierCheckpointsTest extends SecuredJobs {
    private static final String SAVE = """
            save() { cd $SURESTATE_CHECKPOINT_DIR; mkdir new; echo $SURESTATE_JOB $SURESTATE_INDEX $1 >new/state; mv new $1; }
            """;
    private static final String SHOW = "cat $SURESTATE_CHECKPOINT/state";

    @Override
    void startNodes(SlurmSite started) {
        started.startNodes(2);
    }

    /** Starts a job whose tasks publish steps 1 and 2, and returns the directory that its status shows. */
    private Path train(String name, int count) throws IOException {
        bob.succeed(job(
                name,
                "checkpoint: {interval: 1s}\ncount: " + count,
                SAVE + "save 1; save 2; until [ -e stop ]; do sleep 0.3; done; exit 1"));
        awaitOutput("get job " + name, "Checkpoint: +step 2");
        return Path.of(bob.succeed("get job " + name).replaceFirst("(?s).*Checkpoints in: +(\\S+).*", "$1"));
    }

    private Path crash(String name, Path checkpoints) throws IOException {
        Files.createFile(checkpoints.resolve("main/0/stop"));
        assertThat(bob.run("job wait " + name).exitCode()).isNotZero();
        return checkpoints;
    }

    @Test
    void theFixedJobIsToldHowToResumeAndLeavesTheEarlierFilesAlone() throws IOException {
        Path earlier = crash("a", train("a", 2));
        String fixed = job("a", "count: 2\ncheckpoint: {interval: 1s}\nretry: {maxAttempts: 2, backoff: 100ms}", """
                cd $SURESTATE_CHECKPOINT_DIR
                [ $SURESTATE_INDEX = 0 ] || exit 0
                cat $SURESTATE_CHECKPOINT/state ../1/2/state
                [ $SURESTATE_ATTEMPT = 2 ] || { echo changed >>2/state; exit 1; }
                """);
        assertThat(bob.run(fixed + " --dry-run").err()).contains("step 2", "--resume-from " + earlier.getFileName());
        assertThat(alice.run(fixed + " --dry-run").err()).doesNotContain("--resume-from");

        assertThat(bob.run(fixed + " --resume-from a").err()).doesNotContain("--resume-from");

        assertThat(log(bob, "a")).containsExactly("a 0 2", "a 1 2", "changed");
        assertThat(earlier.resolve("main/0/2/state")).hasContent("a 0 2");
    }

    @Test
    void aResumedJobRollsBackAndIsResumedInTurn() throws Exception {
        Path first = crash("b", train("b", 1));
        assertThat(run("b2", "resumeFrom: b@1", SAVE + SHOW + " 2>/dev/null || echo afresh; save 5"))
                .containsExactly("b 0 1");
        assertThat(run("b3", "resumeFrom: b2", SHOW)).containsExactly("b2 0 5");
        shell("rm -r " + first);

        bob.succeed(job("never-ran", "resumeFrom: b2@1\nheld: true", SHOW));
        bob.succeed("job cancel never-ran");
        assertThat(run("b4", "resumeFrom: never-ran", SHOW)).containsExactly("b 0 1");
        bob.succeed("job requeue b2 --finished --from-step 1");
        assertThat(log(bob, "b2")).containsExactly("b 0 1");
        bob.succeed("job requeue b2 --finished --from-step 0");
        assertThat(log(bob, "b2")).containsExactly("afresh");
        run("gone", "resumeFrom: b", "true");
        assertThat(bob.succeed("get job gone"))
                .contains("FAILED", "step 2 of job " + first.getFileName() + " was deleted");
    }

    @Test
    void elasticGangsArraysAndContainersResume() throws IOException {
        Path earlier = crash("c", train("c", 3));
        assertThat(run(
                        "smaller",
                        "count: 2\nminCount: 1\nresumeFrom: c",
                        "echo $(cat $SURESTATE_CHECKPOINT_DIR/../*/2/state)"))
                .containsExactly("c 0 2 c 1 2 c 2 2", "c 0 2 c 1 2 c 2 2");
        bob.succeed(job("sweep", "count: 3\nresumeFrom: c@1\narray: {indices: 1-2}", SHOW) + " --wait");
        assertThat(log(bob, "sweep_2")).containsExactly("c 0 1", "c 1 1", "c 2 1");
        assertThat(run(
                        "boxed",
                        "count: 3\nresumeFrom: c\nimage: ROOT/image",
                        SHOW + "; rm " + earlier + "/main/$SURESTATE_INDEX/2/state 2>&1 | grep -o Read-only"))
                .containsExactly("Read-only", "Read-only", "Read-only", "c 0 2", "c 1 2", "c 2 2");
    }

    @Test
    void jobsAndServicesReadAStepOfARunningJob() throws Exception {
        Path running = train("d", 2);
        bob.succeed(job("one", "image: ROOT/image", "cat $SURESTATE_DATA_M/state") + " --checkpoint-input m=d@1");
        assertThat(log(bob, "one")).containsExactly("d 0 1");
        assertThat(run(
                        "all",
                        "dataSets: [{name: m, checkpoint: d, allTasks: true}]",
                        "cat $SURESTATE_DATA_M/main/*/state"))
                .containsExactly("d 0 2", "d 1 2");
        String apply = "apply -f " + Files.writeString(root.resolve("service.yaml"), """
                service:
                  name: serve
                  readiness: {path: /state, period: 1s}
                  template:
                    ports: [http]
                    nodeSelector: [name=n1]
                    resources: {cpu: 10m, memory: 64Mi}
                    dataSets: [{name: m, checkpoint: d}]
                    command: exec busybox httpd -f -p $SURESTATE_PORT_HTTP -h $SURESTATE_DATA_M
                """);
        bob.succeed(apply);
        awaitOutput("get service serve -o json", "\"READY\"");
        assertThat(bob.succeed(apply)).contains("unchanged");

        shell("rm -r " + crash("d", running));
        bob.succeed("service scale serve --replicas 2");

        awaitOutput("get service serve -o json", "(?s)\"READY\".*\"READY\"");
        bob.succeed("delete service serve");
    }

    @Test
    void whatCannotBeResumedIsRefused() throws IOException {
        crash("e", train("e", 1));
        run("plain", "", "true");
        InProcessSsctl admin = site.orElseThrow().ssctl(root, "CN=boss,O=admin");
        assertThat(alice.run("job run --resume-from e -- true").err()).contains("a job of your own");
        assertThat(admin.run("job run --tenant research --checkpoint-input m=e -- true")
                        .err())
                .contains("a job of your own");
        for (Map.Entry<String, String> refused : Map.of(
                        "resumeFrom: e@3", "a committed step that is kept: 1, 2",
                        "resumeFrom: e@0", "JOB or JOB@STEP",
                        "resumeFrom: absent", "NOT_FOUND",
                        "resumeFrom: plain", "a job with a committed checkpoint",
                        "resumeFrom: e\ncount: 2", "main with 1 task",
                        "resumeFrom: e\nregions: [any]", "stays in its region",
                        "dataSets: [{name: m, checkpoint: e, path: /x}]", "only one of them")
                .entrySet()) {
            assertThat(bob.run(job("x", refused.getKey(), "true")).err()).contains(refused.getValue());
        }
    }
}
