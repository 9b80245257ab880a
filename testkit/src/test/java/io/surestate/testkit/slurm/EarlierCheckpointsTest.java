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

/** Jobs resume from the steps of earlier jobs, and read them, on a secured cluster. Bob's jobs run as nobody. */
@Tag("agent")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EarlierCheckpointsTest {
    /** {@code job NAME KEYS SCRIPT [OPTION...]} submits a job of Bob's. {@code train} publishes steps 1 and 2 in each task, and fails. */
    private static final String FUNCTIONS = """
            job() {
              printf 'name: %s\\nresources: {cpu: 10m, memory: 64Mi}\\ncommand: [sh, -ec, "eval \\\\"$S\\\\""]\\n%b\\n' "$1" "$2" >job.yaml
              bob ssctl job submit -f job.yaml -e S="$3" "${@:4}" >/dev/null
            }
            logs() { bob ssctl job wait "$1" >/dev/null 2>&1 || true; bob ssctl job logs "$1" 2>&1 | sed 's/^.main.[0-9]. //'; }
            publish='save() { cd $SURESTATE_CHECKPOINT_DIR; mkdir new; echo $SURESTATE_JOB $SURESTATE_INDEX $1 >new/state; mv new $1; };'
            committed() { until bob ssctl get job "$1" | grep -q "Checkpoint: *step $2"; do sleep 0.2; done; }
            train() {
              job "$1" "checkpoint: {interval: 1s}\\n$2" "$publish save 1; save 2; until [ -e stop ]; do sleep 0.1; done; exit 1"
              committed "$1" 2
              dir=$(bob ssctl get job "$1" | sed -n 's/^Checkpoints in: *//p')
            }
            crash() { touch "$dir/main/0/stop"; logs "$1" >/dev/null; }
            """;

    private Optional<SlurmSite> site = Optional.empty();
    private Path root;

    @BeforeAll
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS, factory = TempDirFactory.Standard.class) Path directory)
            throws Exception {
        assumeTrue(
                System.getProperty("user.name").equals("root")
                        && Stream.of("/usr/bin/busybox", "/usr/sbin/runc")
                                .allMatch(tool -> Files.exists(Path.of(tool))),
                "needs root, runc and busybox-static: run .ci/packages");
        root = directory;
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        site = Optional.of(new SlurmSite(root));
        site.get().startNodes(2);
        run("umask 022; mkdir -p image/bin; cp /usr/bin/busybox image/bin; image/bin/busybox --install image/bin");
    }

    @AfterAll
    void end() {
        site.ifPresent(SlurmSite::close);
    }

    private List<String> run(String script) throws Exception {
        return site.orElseThrow().run(root, FUNCTIONS + script);
    }

    @Test
    void theFixedJobIsToldHowToResumeAndLeavesTheEarlierFilesAlone() throws Exception {
        assertThat(run("""
                train a 'count: 2'; crash a
                job a 'count: 2\\ncheckpoint: {interval: 1s}' true --dry-run 2>&1 | grep -o "committed step 2.*--resume-from ${dir##*/}" | cut -c1-16
                job a 'count: 2\\nretry: {maxAttempts: 2, backoff: 100ms}' '
                  cd $SURESTATE_CHECKPOINT_DIR; cat $SURESTATE_CHECKPOINT/state ../1/2/state
                  [ $SURESTATE_INDEX = 1 ] || [ $SURESTATE_ATTEMPT = 2 ] || { echo changed >>2/state; exit 1; }' --resume-from a 2>&1
                logs a
                cat "$dir"/main/*/2/state
                """)).containsExactly("committed step 2", "a 0 2", "changed", "a 1 2", "a 1 2", "a 1 2", "a 0 2", "a 1 2");
    }

    @Test
    void aResumedJobRollsBackAndIsResumedInTurn() throws Exception {
        assertThat(run("""
                train b; crash b
                job b2 'resumeFrom: b@1' "$publish"'cat ${SURESTATE_CHECKPOINT:-/dev/null/}/state 2>/dev/null || echo afresh; save 5'
                logs b2
                job b3 'resumeFrom: b2' 'cat $SURESTATE_CHECKPOINT/state'; logs b3
                job held 'resumeFrom: b2@1' true --hold; bob ssctl job cancel held >/dev/null; bob ssctl job wait held >/dev/null 2>&1 || true
                rm -r "$dir"
                job b4 'resumeFrom: held' 'cat $SURESTATE_CHECKPOINT/state'; logs b4
                for step in 1 0; do bob ssctl job requeue b2 --finished --from-step $step >/dev/null; logs b2; done
                job gone 'resumeFrom: b' true; logs gone >/dev/null || true
                bob ssctl get job gone | grep -o 'checkpoint step 2 of job .* was deleted' | sed 's/job .* was/job was/' | uniq
                """))
                .containsExactly("b 0 1", "b2 0 5", "b 0 1", "b 0 1", "afresh", "checkpoint step 2 of job was deleted");
    }

    @Test
    void elasticGangsArraysAndContainersResume() throws Exception {
        assertThat(run("""
                train c 'count: 3'; crash c
                job smaller 'count: 2\\nminCount: 1\\nresumeFrom: c' 'cat $SURESTATE_CHECKPOINT_DIR/../*/2/state'; logs smaller | xargs
                job sweep 'count: 3\\nresumeFrom: c@1\\narray: {indices: 1-2}' 'cat $SURESTATE_CHECKPOINT/state'; logs sweep_2 | xargs
                job boxed "count: 3\\nresumeFrom: c\\nimage: $PWD/image" "cat \\$SURESTATE_CHECKPOINT/state; rm $dir/main/0/2/state 2>/dev/null || echo read-only"; logs boxed | xargs
                """)).containsExactly("c 0 2 c 1 2 c 2 2 c 0 2 c 1 2 c 2 2", "c 0 1 c 1 1 c 2 1", "c 0 2 read-only c 1 2 read-only c 2 2 read-only");
    }

    @Test
    void jobsAndServicesReadAStepOfARunningJob() throws Exception {
        assertThat(run("""
                train d 'count: 2'
                job one "image: $PWD/image" 'cat $SURESTATE_DATA_M/state' --checkpoint-input m=d@1; logs one
                job all 'dataSets: [{name: m, checkpoint: d, allTasks: true}]' 'cat $SURESTATE_DATA_M/main/*/state'; logs all
                cat >service.yaml <<'END'
                service:
                  name: serve
                  readiness: {path: /state, period: 1s}
                  template:
                    ports: [http]
                    nodeSelector: [name=n1]
                    resources: {cpu: 10m, memory: 64Mi}
                    dataSets: [{name: m, checkpoint: d}]
                    command: exec busybox httpd -f -p $SURESTATE_PORT_HTTP -h $SURESTATE_DATA_M
                END
                ready() { until [ "$(bob ssctl get service serve -o json | grep -c '"state": *"READY"')" = $1 ]; do sleep 0.2; done; echo $1 ready; }
                bob ssctl apply -f service.yaml >/dev/null; ready 1
                bob ssctl apply -f service.yaml | grep -o unchanged
                crash d; rm -r "$dir"
                bob ssctl service scale serve --replicas 2 >/dev/null; ready 2
                bob ssctl delete service serve >/dev/null
                """)).containsExactly("d 0 1", "d 0 2", "d 1 2", "1 ready", "unchanged", "2 ready");
    }

    @Test
    void whatCannotBeResumedIsRefused() throws Exception {
        assertThat(run("""
                train e; crash e
                refused() { { "$@" 2>&1 || true; } | sed -n 's/.*(expected: \\([^,;)]*\\).*/\\1/p'; }
                refused ssctl job run --resume-from e -- true
                refused admin ssctl job run --tenant research --checkpoint-input m=e -- true
                refused job x 'resumeFrom: e@3' true
                refused job x 'resumeFrom: e@0' true
                refused job x 'resumeFrom: e\\ncount: 2' true
                refused job x 'dataSets: [{name: m, checkpoint: e, path: /x}]' true
                job plain '' true; logs plain
                refused job x 'resumeFrom: plain' true
                """))
                .containsExactly(
                        "a job of your own",
                        "a job of your own",
                        "a committed step that is kept: 1",
                        "JOB or JOB@STEP",
                        "the groups of the job in resumeFrom: main with 1 task",
                        "only one of them",
                        "a job with a committed checkpoint");
    }
}
