package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** People from a real OpenLDAP and SSSD log in and work, with the distribution as it was built. */
@Tag("security")
class LoginHostIT {
    private static final Duration SOON = Duration.ofMinutes(5);
    private static final String ALICE = "alice";
    private static final String JD = "jd@ad.example.org";
    /** The name of one account, and the uid and gid of Alice. */
    private static final String DIGITS = "470011";

    private static final String SBATCH = "sbatch --quiet --wait -o out ";
    private static final String WHO = "--wrap 'echo $(id -un) $(id -u) $(id -g) $SLURM_JOB_ACCOUNT'; cat out; rm out";

    private static Site site;

    @BeforeAll
    static void start(@TempDir Path directory) {
        site = new Site(directory);
        site.awaitReady();
    }

    @AfterAll
    static void stop() throws IOException {
        if (site != null) {
            site.stop();
        }
    }

    @ParameterizedTest
    @CsvSource({"alice,470011,speech", "470011,5002,vision", "jd@ad.example.org,6001,speech"})
    void aJobRunsAsTheLoginWithoutAnyConfiguration(String account, String uid, String tenant) {
        assertThat(site.as(account, "test ! -e .config; " + SBATCH + WHO).strip())
                .isEqualTo(String.join(" ", account, uid, uid, tenant));
    }

    @Test
    void anAccountThatTheDirectoryHasJustGainedNeedsNothingInItsHome() {
        assertThat(site.run("add", "NewComer", "5003", "vision").exit()).isZero();
        assertThat(site.as("NewComer", "ls -A; " + SBATCH + WHO + "; ls -A")).isEqualTo("NewComer 5003 5003 vision\n");
    }

    @Test
    void anAccountOfNoTenantIsToldSo() {
        assertThat(site.run("add", "guest", "5004").exit()).isZero();
        Shell.Result refused = site.run("as", "guest", "sbatch --wrap true");
        assertThat(refused.exit()).isNotZero();
        assertThat(refused.output()).contains("guest", "tenant");
    }

    @Test
    void worksWithoutVariablesAsUnderCron() {
        assertThat(site.as(JD, "env -i /usr/lib/surestate/slurm/" + SBATCH + WHO))
                .isEqualTo(JD + " 6001 6001 speech\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"node-1", "node-2"})
    void aJobSubmitsAnother(String node) {
        assertThat(site.as(JD, """
                        printf '%s\\n' '#!/bin/sh' 'sbatch --quiet --wait -o inner --wrap "id -un"' 'squeue -h --me -o %u' >outer.sh
                        sbatch --quiet --wait -w NODE -o outer -e errors outer.sh || cat errors
                        cat inner outer; rm inner outer
                        """.replace("NODE", node)).lines()).containsExactly(JD, JD);
    }

    @Test
    void accountChoosesAmongThePersonsTenants() {
        assertThat(site.as(ALICE, SBATCH + "--account vision " + WHO)).endsWith(" vision\n");
        assertThat(site.as(ALICE, SBATCH + "-A speech " + WHO)).endsWith(" speech\n");
        Shell.Result refused = site.run("as", JD, "sbatch --account vision --wrap true");
        assertThat(refused.exit()).isNotZero();
        assertThat(refused.output()).contains("vision");
    }

    /** Returns the number of a job that runs on node-1. */
    private static String runningJob(String account, String options) {
        return site.as(account, """
                        rm -f running
                        sbatch --parsable -w node-1 -o running %s --wrap 'echo CLASSIFIED; exec sleep 3000'
                        until [ -s running ]; do sleep 0.2; done
                        """.formatted(options)).strip();
    }

    @Test
    void aColleagueSeesAJobButCanNeitherCancelNorReadIt() {
        String job = runningJob(ALICE, "-A vision -J private --export=ALL,NOTE=CLASSIFIED");
        assertThat(site.as(ALICE, "ssctl job logs " + job)).contains("CLASSIFIED");
        assertThat(site.as(ALICE, "ssctl get job " + job + " -o json")).contains("CLASSIFIED");
        for (String command :
                new String[] {"scancel %s", "ssctl job cancel %s", "ssctl job logs %s", "ssctl job exec %s -- true"}) {
            Shell.Result refused = site.run("as", DIGITS, command.formatted(job));
            assertThat(refused.exit()).as(command).isNotZero();
            assertThat(refused.output()).contains("PERMISSION_DENIED").doesNotContain("CLASSIFIED");
        }
        assertThat(site.as(DIGITS, "scontrol show job %1$s; ssctl get job %1$s -o json".formatted(job)))
                .contains(ALICE)
                .doesNotContain("CLASSIFIED");
        assertThat(site.as(DIGITS, "squeue -h -j " + job + " -o '%u %T'")).isEqualTo("alice RUNNING\n");
        site.as(ALICE, "scancel " + job);
    }

    @ParameterizedTest
    @CsvSource({"alice,proj", "jd@ad.example.org,speech lab@ad.example.org"})
    void theScriptItsStepsAndItsOutputFileHaveTheGroupThatSgChose(String account, String group) {
        assertThat(site.as(account, """
                        sg '%s' -c 'sbatch --quiet --wait -N2 -o grouped -e errors --wrap "id -gn; srun id -gn"'
                        cat grouped; stat -c %%G grouped
                        """.formatted(group)).lines()).containsExactly(group, group, group, group);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "0"})
    void warnsOfAnOutputFileInAColleaguesHome(String resident) {
        String sbatch = "SSCTL_RESIDENT=" + resident + " sbatch --test-only --wrap true 2>&1 -o ";
        assertThat(site.as(ALICE, sbatch + "/home/470011/logs/out")).contains("cannot write the output file");
        assertThat(site.as(ALICE, sbatch + "logs/out")).doesNotContain("cannot write");
    }

    @Test
    void srunAndJobRunHaveThatGroupToo() {
        assertThat(site.as(ALICE, "sg proj -c 'srun id -gn </dev/null && ssctl job run --follow -- id -gn'")
                        .lines())
                .containsExactly("proj", "proj");
    }

    @Test
    void stepsOpenTheirStreamsAndTheirTerminalByName() {
        assertThat(site.as(DIGITS, """
                        sbatch --quiet --wait -N2 -o streams --wrap 'echo in | srun sh -c "cat /dev/stdin >/dev/stdout; echo err >/dev/stderr"'
                        grep -x -e in -e err streams | sort
                        """).lines()).containsExactly("err", "err", "in", "in");
        String command = "srun --quiet --pty sh -c 'echo own >/dev/tty; echo named >\\$(tty); echo err >/dev/stderr'";
        assertThat(site.as(
                                DIGITS,
                                "sleep 3000 | { script -qec \"" + command
                                        + "\" /dev/null || true; kill $(pgrep -P $$ -x sleep); }")
                        .lines())
                .map(String::strip)
                .containsSubsequence("own", "named", "err");
    }

    @Test
    void aContainerKnowsAnAccountOfDigitsAndItsChosenGroup() {
        assertThat(site.as(DIGITS, """
                        mkdir -p image/bin; cp "$(command -v busybox)" image/bin/sh
                        cat >job.yaml <<END
                        name: digits
                        groups:
                          - name: main
                            image: $PWD/image
                            user: "470011"
                            env: {SSCTL_SUBMITTER_IDS: "5002:3001"}
                            command: [/bin/sh, -c, 'echo is \\$(id -un) \\$(id -u) \\$(id -gn) >/dev/stdout']
                        END
                        ssctl job submit -f job.yaml --wait; ssctl job logs digits
                        """)).contains("is 470011 5002 vision");
    }

    @Test
    void sshReachesOnlyTheNodeOfAJobAndEndsWithIt() {
        String ssh = "ssh -o StrictHostKeyChecking=no -o LogLevel=ERROR ";
        site.as(
                JD,
                "mkdir -m 700 .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cp .ssh/*.pub .ssh/authorized_keys");
        String job = runningJob(JD, "");
        assertThat(site.run("as", JD, ssh + "node-2 true").output()).contains(JD + " has no running job on this node");

        Shell.Running session = site.startAs(
                JD,
                ssh
                        + "node-1 'cat /proc/self/cgroup; /usr/lib/surestate/slurm/squeue -h --me -o job=%i && exec sleep 3000'");
        await().atMost(SOON)
                .until(() ->
                        session.text().contains("job=") || !session.process().isAlive());
        assertThat(session.text()).contains("/surestate-site-", "job=" + job);
        site.as(JD, "scancel " + job);
        await().atMost(SOON).until(() -> !session.process().isAlive());
    }
}
