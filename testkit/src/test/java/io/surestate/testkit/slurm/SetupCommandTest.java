package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Set-up commands on a node whose cache holds 40Mi. */
@Tag("agent")
class SetupCommandTest extends SecuredJobs {
    private static final String WAITS = "the same set-up command in another task";
    private static final String LIST = "ls $SURESTATE_SETUP_DIR";

    @Override
    void startNodes(SlurmSite started) {
        started.addAgentConfig("n1", "storage: {dataSetCacheSize: 40Mi}");
        started.startNodes(1);
    }

    private static String setup(String command, String files) {
        return "setup:\n  files: [%s]\n  command: |\n%s".formatted(files, ("echo building\n" + command).indent(4));
    }

    @Test
    void aVirtualEnvironmentIsBuiltOnceForEachContentAndAccount() throws Exception {
        String keys = setup("""
                /usr/bin/python3 -m venv --without-pip $SURESTATE_SETUP_DIR
                { echo "#!$SURESTATE_SETUP_DIR/bin/python"; cat lock; } >$SURESTATE_SETUP_DIR/bin/tool
                chmod +x $SURESTATE_SETUP_DIR/bin/tool
                """, "lock");
        String use = "tool; touch $SURESTATE_SETUP_DIR/bin/x 2>/dev/null || echo closed";
        String submit = job("venv", keys, use) + " --upload " + root.resolve("code");
        shell("mkdir code; echo 'print(1)' >code/lock");
        bob.succeed(submit);
        assertThat(log(bob, "venv")).containsExactly("1", "building", "closed");

        shell("echo other >code/main.py");
        bob.succeed(submit);
        assertThat(log(bob, "venv")).containsExactly("1", "closed");

        alice.succeed(submit);
        assertThat(log(alice, "venv")).containsExactly("1", "building");

        shell("echo 'print(2)' >code/lock");
        bob.succeed(submit);
        assertThat(log(bob, "venv")).containsExactly("2", "building", "closed");
    }

    @Test
    void aContainerHasItsOwnResultAndCannotChangeIt() throws Exception {
        shell("echo 1 >version");
        String keys = setup(
                "mkdir $SURESTATE_SETUP_DIR/bin; ln -s /bin/id $SURESTATE_SETUP_DIR/bin/tool; id -u", "ROOT/version");
        String use =
                "command -v tool | grep -o surestate/setup; chmod u+w $SURESTATE_SETUP_DIR 2>&1 | grep -o Read-only";
        assertThat(run("host", keys, "true")).containsExactly("65534", "building");
        assertThat(run("box", "image: ROOT/image\n" + keys, use))
                .containsExactly("65534", "building", "surestate/setup");
        assertThat(run("box", "image: ROOT/image\n" + keys, use)).containsExactly("Read-only", "surestate/setup");
        shell("echo 2 >version");
        assertThat(run("host", keys, "true")).contains("building");
    }

    /** The command leaves a file with its job's name, waits for a file of that name, and succeeds if that says so. */
    private void submitGated(String name, String variant) throws IOException {
        bob.succeed(job(name, setup("""
                touch $SURESTATE_SETUP_DIR/$SURESTATE_JOB
                until [ -s ROOT/$SURESTATE_JOB ]; do sleep 0.3; done
                grep -q ok ROOT/$SURESTATE_JOB
                """ + "# " + variant, ""), LIST));
    }

    @Test
    void othersWaitAndOneTakesOverAfterAFailureOrACancel() throws Exception {
        submitGated("fails", "a");
        awaitOutput("logs fails", "building");
        submitGated("cancelled", "a");
        awaitOutput("get job cancelled", WAITS);
        shell("echo no >fails");
        assertThat(log(bob, "fails"))
                .containsExactly("building", "surestate: the set-up command failed with exit code 1");
        awaitOutput("job events fails", "exit code 1: the set-up command failed with exit code 1");

        awaitOutput("logs cancelled", "building");
        submitGated("works", "a");
        awaitOutput("get job works", WAITS);
        bob.succeed("job cancel cancelled");

        awaitOutput("logs works", "building");
        submitGated("uses", "a");
        awaitOutput("get job uses", WAITS);
        shell("echo ok >works");
        assertThat(log(bob, "uses")).containsExactly("works");
    }

    @Test
    void aRunOutlastsItsAgent() throws Exception {
        submitGated("before", "b");
        awaitOutput("logs before", "building");
        site.orElseThrow().killAgent("n1");
        site.orElseThrow().restartAgent("n1");
        submitGated("after", "b");
        awaitOutput("get job after", WAITS);
        shell("echo ok >before");
        assertThat(log(bob, "after")).containsExactly("before");
    }

    private static String fills(String file) {
        return setup("head -c 15M /dev/zero >$SURESTATE_SETUP_DIR/" + file, "");
    }

    @Test
    void theCacheEvictsWhatNobodyUsesAndStopsWhatCannotFit() throws IOException {
        bob.succeed(job("used", fills("a"), "echo started; sleep 600"));
        awaitOutput("logs used", "started");
        assertThat(run("b", fills("b"), LIST)).containsExactly("b", "building");
        assertThat(run("c", fills("c"), LIST)).containsExactly("building", "c");
        assertThat(run("a", fills("a"), LIST)).containsExactly("a");
        assertThat(run("b", fills("b"), LIST)).containsExactly("b", "building");

        run("huge", setup("head -c 50M /dev/zero >$SURESTATE_SETUP_DIR/d; sleep 600", ""), LIST);

        assertThat(bob.succeed("get job huge")).contains("no room for the result of its set-up command");
        bob.succeed("job cancel used");
    }

    @Test
    void badFilesAreNamed() throws Exception {
        shell("mkdir upload; touch secret upload/file; chmod 600 secret");
        for (Map.Entry<String, String> bad : Map.of(
                        "absent --upload " + root.resolve("upload"), "(expected: a file of the upload)",
                        root + "/secret", "secret: Permission denied",
                        root + "/upload", "(expected: a regular file)")
                .entrySet()) {
            bob.run("job run --wait --name bad --setup true --setup-file " + bad.getKey() + " -- true");
            assertThat(bob.succeed("get job bad")).contains("FAILED", bad.getValue());
        }
        assertThat(bob.run("job run --setup true --setup-file lock -- true").err())
                .contains("a file of an upload");
        assertThat(bob.run("job run --setup-file /lock -- true").err()).contains("setup.command: empty");
    }
}
