package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Channel;
import io.surestate.api.v1.FetchFilesRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.ReadOutputRequest;
import io.surestate.api.v1.WatchFilter;
import io.surestate.api.v1.WatchGrpc;
import io.surestate.api.v1.WatchRequest;
import io.surestate.api.v1.WatchResponse;
import io.surestate.cli.setup.SecretKeyFile;
import io.surestate.client.AnswerStream;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.CertificateAuthority;
import io.surestate.tls.CertifiedKey;
import io.surestate.tls.LoginToken;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Unix logins on three servers: what a person learns of the work of colleagues, and can do to it. */
@Tag("safety")
class MembersTest {

    private static final String SERVICE =
            "service: {name: %s, replicas: 0, template: {command: serve CLASSIFIED, ports: [http]}}";

    private static Path directory;
    private static SecuredCluster cluster;
    private static CertifiedKey host;
    private static String uid;

    @BeforeAll
    static void start(@TempDir Path temporary) {
        directory = temporary;
        SecretKeyFile.create(directory.resolve("secrets.key"));
        cluster = new SecuredCluster(directory);
        host = key(cluster.layout.pki().issue("CN=login-1,O=login", TestPki.valid()));
        succeed(cluster.bootstrapToken, "get tenants");
        setVisibility("ALL");
        uid = submit(alice(), "alices-job");
        succeed(alice(), "apply" + file(SERVICE.formatted("chat")));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static CertifiedKey key(TlsFiles files) {
        return CertifiedKey.read(files.cert(), files.key());
    }

    private static String token(CertifiedKey signer, Duration left, String account, String... groups) {
        try {
            return LoginToken.issue(account, List.of(groups), Instant.now().plus(left), signer);
        } catch (GeneralSecurityException failed) {
            throw new AssertionError(failed);
        }
    }

    private static String login(String account, String... groups) {
        return token(host, LoginToken.LIFETIME, account, groups);
    }

    private static String alice() {
        return login("alice", "vision", "domain speech");
    }

    private static String bob() {
        return login("bob", "vision");
    }

    private static String stranger() {
        return login("jd@ad.example.org", "users");
    }

    private static String file(String text) {
        try {
            return " -f " + Files.writeString(Files.createTempFile(directory, "objects", ".yaml"), text);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Returns once the follower that the tests call has applied it. */
    private static void setVisibility(String value) {
        succeed(cluster.bootstrapToken, "apply" + file("""
                tenant: {name: vision, members: {groups: [vision]}}
                ---
                tenant: {name: speech, members: {groups: [domain speech], accounts: [jd@ad.example.org]}}
                ---
                access: {operators: {groups: [staff]}, jobVisibility: %s}
                """.formatted(value)));
        succeed(cluster.bootstrapToken, "get access");
    }

    private static String succeed(String token, String line) {
        SecuredCluster.Result result = cluster.ssctl(token, line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.out();
    }

    private static String fail(String token, String line) {
        SecuredCluster.Result result = cluster.ssctl(token, line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isNotZero();
        return result.err();
    }

    private static String submit(String token, String name) {
        Job.Builder job = Api.shellJob(name, 1, "echo CLASSIFIED").toBuilder();
        JobSpec.Builder spec = job.getSpecBuilder().setHeld(true);
        spec.addAnnotationsBuilder().setKey("slurm/command").setValue("CLASSIFIED");
        spec.getGroupsBuilder(0)
                .setWorkingDir("/CLASSIFIED")
                .addEnvBuilder()
                .setName("KEY")
                .setValue("CLASSIFIED");
        return cluster.api(token).submit(job.build()).getJob().getUid();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "job list -o json",
                "job get UID -o json",
                "slurm scontrol show job UID",
                "slurm squeue -o %o,%Z",
                "get service vision/chat -o json",
                "get services -o json"
            })
    void noOtherMemberReadsACommandOrPath(String template) {
        String line = template.replace("UID", uid);

        assertThat(succeed(alice(), line)).contains("CLASSIFIED");
        assertThat(succeed(cluster.bootstrapToken, line)).contains("CLASSIFIED");
        assertThat(succeed(bob(), line)).doesNotContain("CLASSIFIED");
        assertThat(cluster.ssctl(stranger(), line).toString()).doesNotContain("CLASSIFIED");
    }

    @Test
    void anOperatorReadsPathsButNoVariables() {
        String operator = login("olga", "staff");

        assertThat(succeed(operator, "slurm squeue -o %Z")).contains("CLASSIFIED");
        assertThat(succeed(operator, "job get " + uid + " -o json"))
                .contains("withheld")
                .doesNotContain("\"KEY\"");
        assertThat(succeed(operator, "get services -o json"))
                .contains("withheld")
                .doesNotContain("CLASSIFIED");
    }

    @Test
    void aWatchIsRedactedToo() {
        WatchRequest request = WatchRequest.newBuilder()
                .setInitialList(true)
                .setFilter(WatchFilter.newBuilder().setJobs(true).addResourceKinds("service"))
                .build();
        Function<String, String> listed = token -> {
            try (AnswerStream<WatchResponse> stream = cluster.api(token).client().stream(
                    WatchGrpc.getWatchChangesMethod(), request, SecuredCluster.PATIENCE)) {
                StringBuilder seen = new StringBuilder();
                while (seen.indexOf("alices-job") < 0 || seen.indexOf("chat") < 0) {
                    seen.append(stream.next());
                }
                return seen.toString();
            }
        };

        assertThat(listed.apply(alice())).contains("CLASSIFIED");
        assertThat(listed.apply(bob())).doesNotContain("CLASSIFIED");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "job cancel UID",
                "job cancel alices-job",
                "slurm scancel UID",
                "slurm scancel -u alice",
                "slurm scontrol release UID",
                "slurm scontrol update job=UID timelimit=5",
                "slurm scontrol requeue UID",
                "slurm scancel -s USR1 UID",
                "job exec UID -- true",
                "service scale vision/chat --replicas 0",
                "service rollout vision/chat --restart",
                "delete service vision/chat"
            })
    void aColleagueChangesNothing(String template) {
        int pauses = cluster.pauses.get();
        assertThat(fail(bob(), template.replace("UID", uid))).containsPattern("belongs to .?alice");
        assertThat(cluster.pauses).hasValue(pauses);
        assertThat(cluster.api(alice()).job(uid).getJob().getGeneration()).isEqualTo(1);
    }

    @Test
    void inOneRequestForSeveralJobsAColleagueChangesOnlyHisOwn() {
        String own = submit(bob(), "bobs-job");

        assertThat(fail(bob(), "slurm scontrol update job=" + uid + "," + own + " timelimit=5"))
                .containsPattern("belongs to .?alice");
        assertThat(cluster.api(bob()).job(own).getJob().getSpec().getTimeLimitMillis())
                .isPositive();
        assertThat(fail(bob(), "slurm scancel " + uid + " " + own)).containsPattern("belongs to .?alice");

        assertThat(succeed(bob(), "job list --owner bob,alice"))
                .contains("alices-job")
                .doesNotContain("bobs-job");
        assertThat(cluster.api(alice()).job(uid).getJob().getGeneration()).isEqualTo(1);
    }

    @Test
    void aColleagueGetsNeitherOutputNorFiles() {
        Channel bob = cluster.withToken(cluster.follower(), bob());

        assertThat(List.of(
                        SecuredCluster.call(
                                bob,
                                JobsGrpc.getReadOutputMethod(),
                                ReadOutputRequest.newBuilder().setJob(uid).build()),
                        SecuredCluster.call(
                                bob,
                                JobsGrpc.getFetchFilesMethod(),
                                FetchFilesRequest.newBuilder()
                                        .setJob(uid)
                                        .setPath("x")
                                        .build())))
                .allSatisfy(status -> assertThat(status.getDescription()).contains("belongs to alice"));
    }

    @Test
    void aColleagueCannotTakeTheNameOfAServiceOrGuessItsTemplate() {
        assertThat(fail(bob(), "apply" + file(SERVICE.formatted("chat")))).contains("belongs to alice");
        assertThat(fail(bob(), "diff" + file(SERVICE.formatted("chat")))).contains("belongs to alice");
    }

    @Test
    void theOperatorChoosesWhoSeesTheQueue() {
        List<String> lists = List.of(
                "job list",
                "slurm squeue -o %j",
                "queue",
                "job get " + uid,
                "job events " + uid,
                "job explain " + uid,
                "usage --by job");
        assertThat(succeed(stranger(), "slurm squeue -o %j,%u,%a")).contains("alices-job,alice,vision");
        try {
            setVisibility("TENANT");
            assertThat(succeed(bob(), "job list")).contains("alices-job");
            lists.forEach(line -> assertThat(cluster.ssctl(stranger(), line).toString())
                    .as(line)
                    .doesNotContain("alices-job", "SUBMITTED"));

            setVisibility("OWN");
            assertThat(succeed(alice(), "job list")).contains("alices-job");
            lists.forEach(line -> assertThat(cluster.ssctl(bob(), line).toString())
                    .as(line)
                    .doesNotContain("alices-job", "SUBMITTED"));
            assertThat(succeed(bob(), "get services")).doesNotContain("chat");
            assertThat(fail(bob(), "job cancel alices-job")).contains("NOT_FOUND");
        } finally {
            setVisibility("ALL");
        }
    }

    @Test
    void accountChoosesAmongAPersonsTenants() {
        String sbatch = "slurm sbatch --parsable --hold --wrap true -A ";
        String number = succeed(alice(), sbatch + "Speech").strip();

        assertThat(succeed(alice(), "slurm squeue -h -o %a -j " + number)).isEqualTo("speech\n");
        assertThat(succeed(alice(), "slurm sacctmgr -nP show association users=alice format=Account"))
                .isEqualTo("speech\nvision\n");
        assertThat(fail(alice(), sbatch + "audio")).contains("vision or speech, the tenants of alice");
        assertThat(fail(bob(), sbatch + "speech")).contains("vision, the tenant of bob");
        // She has left that group, and can still end her job.
        succeed(login("alice", "vision"), "slurm scancel " + number);
    }

    @Test
    void aJobFollowsItsDependencyIntoAnotherTenantOfItsOwner() {
        String sbatch = "slurm sbatch --parsable --hold --wrap true ";
        String after = sbatch + "--dependency=afterok:"
                + succeed(alice(), sbatch + "-A speech").strip();

        assertThat(succeed(
                        alice(),
                        "slurm squeue -h -o %a -j " + succeed(alice(), after).strip()))
                .isEqualTo("speech\n");
        fail(bob(), after);
    }

    @Test
    void whoeverHasLeftTheirOnlyTenantEndsWhatTheyOwnAndStartsNothing() {
        String sbatch = "slurm sbatch --parsable --hold --wrap true";
        String member = login("lea", "vision");
        String job = succeed(member, sbatch).strip();
        String array = succeed(member, sbatch + " --array=1-3").strip();
        succeed(member, "apply" + file(SERVICE.formatted("leas")));
        succeed(member, "apply" + file(SERVICE.formatted("leas-too")));
        String left = login("lea", "users");

        assertThat(succeed(left, "slurm squeue -h -o %u").lines()).containsOnly("lea");
        assertThat(succeed(left, "--tenant vision job list")).doesNotContain("alices-job");
        assertThat(succeed(left, "get services")).contains("leas").doesNotContain("chat");
        assertThat(succeed(left, "get service leas -o json")).contains("CLASSIFIED");
        assertThat(succeed(left, "get tenants")).doesNotContain("vision");
        for (String line : List.of(
                sbatch,
                sbatch + " -A vision",
                "job release " + job,
                "service scale leas --replicas 1",
                "delete service vision/chat",
                "secret set key --from-env value=SSCTL_CA")) {
            assertThat(fail(left, line)).contains("in no tenant");
        }
        fail(left, "job get " + uid);
        fail(left, "job cancel " + uid);

        succeed(login("lea", "domain speech"), "--tenant vision delete service leas-too");
        succeed(left, "delete service leas");
        succeed(left, "slurm scancel " + array + "_2");
        succeed(left, "job cancel " + job);
        succeed(left, "slurm scancel --me");
        assertThat(succeed(left, "slurm squeue -h")).isEmpty();
        assertThat(succeed(left, "slurm sacct -nXP -o State -j " + job)).startsWith("CANCELLED");
        assertThat(fail(left, "job requeue " + job)).contains("in no tenant");
    }

    @Test
    void theDoctorWarnsOfLoginHostsAndTokensThatExpireSoon() {
        Instant now = Instant.now();
        TlsFiles files = cluster.layout
                .pki()
                .issue(
                        "CN=login-3,O=login",
                        new CertificateAuthority.Validity(now.minusSeconds(3_600), now.plusSeconds(3_600)));
        succeed(token(key(files), LoginToken.LIFETIME, "alice", "vision"), "whoami");
        cluster.token("a-scraper --role metrics --ttl 1d");
        cluster.token("a-renewed --role metrics --ttl 1d");
        cluster.token("a-renewed --role metrics --ttl 365d");

        assertThat(cluster.ssctl(cluster.bootstrapToken, "doctor").out())
                .containsPattern("WARNING +certificates .*login hosts.*login-3")
                .containsPattern("WARNING +certificates +tokens.*a-scraper")
                .doesNotContain("a-renewed");
    }

    @Test
    void everyChangeNamesWhoMadeIt() {
        String job = submit(bob(), "changed");
        succeed(bob(), "slurm scontrol update job=" + job + " timelimit=5");
        succeed(login("olga", "staff"), "slurm scontrol update job=" + job + " timelimit=6");
        succeed(cluster.token("carol --role user --tenant vision"), "job cancel " + job);

        assertThat(succeed(bob(), "job events " + job))
                .containsSubsequence("UPDATED", "by bob", "UPDATED", "by olga", "CANCEL_REQUESTED", "by carol");
        assertThat(succeed(bob(), "job get " + job)).containsPattern("Cancelled by: +carol");
    }

    @Test
    void aRestartKeepsTheOwnerOfAService() {
        succeed(bob(), "apply" + file(SERVICE.formatted("restarted")));
        succeed(cluster.token("dave --role user --tenant vision"), "service rollout restarted --restart --no-wait");

        assertThat(succeed(bob(), "get service restarted -o json"))
                .contains("surestate.io/restarted", "CLASSIFIED")
                .containsPattern("principal\" ?: \"bob");
        succeed(bob(), "delete service restarted");
    }

    @Test
    void aSecretIsPrivateAndItsNameIsFreeForOthers() {
        String job = file("{name: reader, held: true, command: env, secrets: [{name: hf, env: HF}]}");
        succeed(alice(), "secret set hf --from-env value=SSCTL_CA");

        assertThat(succeed(bob(), "secret list")).doesNotContain("alice");
        assertThat(succeed(bob(), "get secrets")).doesNotContain("alice");
        assertThat(fail(bob(), "job submit" + job)).contains("NOT_FOUND");
        assertThat(fail(cluster.token("erin --role user --tenant vision"), "job submit" + job))
                .contains("NOT_FOUND");
        assertThat(fail(bob(), "secret delete hf")).contains("NOT_FOUND");
        assertThat(fail(bob(), "secret delete hf --owner alice")).contains("PERMISSION_DENIED");
        assertThat(succeed(bob(), "secret set hf --from-env value=SSCTL_CA")).contains("created");
        succeed(bob(), "secret delete hf");
        succeed(alice(), "job submit" + job);
    }

    @Test
    void aTokenOfTheRoleMemberStaysInItsTenant() {
        assertThat(succeed(cluster.token("fay --role member --tenant vision"), "job list -o json"))
                .contains("alices-job")
                .doesNotContain("CLASSIFIED");
        assertThat(succeed(cluster.token("gus --role member --tenant speech"), "job list"))
                .doesNotContain("alices-job");
    }

    @Test
    void removingAPersonShowsAndThenEndsAllThatTheyHave() {
        String admin = cluster.bootstrapToken;
        String login = login("zoe", "vision");
        String token = cluster.token("zoe --role user --tenant speech");
        List<String> jobs = List.of(submit(login, "first"), submit(token, "second"));
        succeed(login, "apply" + file(SERVICE.formatted("zoes")));
        succeed(login, "secret set key --from-env value=SSCTL_CA");

        assertThat(succeed(admin, "user remove zoe --dry-run"))
                .containsSubsequence("token", "zoes", "first", "second", "key")
                .doesNotContain("alices-job");
        assertThat(fail(admin, "user remove zoe")).contains("--yes");
        assertThat(fail(login("olga", "staff"), "user remove zoe --yes")).contains("PERMISSION_DENIED");
        succeed(login, "whoami");

        succeed(admin, "user remove zoe --yes");
        assertThat(succeed(admin, "user remove zoe --dry-run")).contains("has no tokens");
        assertThat(fail(login, "job list")).contains("disabled");
        jobs.forEach(job -> assertThat(succeed(admin, "job get " + job)).containsPattern("Cancelled by: +admin"));

        succeed(admin, "delete user zoe");
        await().atMost(SecuredCluster.PATIENCE)
                .until(() -> cluster.ssctl(login, "whoami").exitCode() == 0);
        assertThat(fail(token, "whoami")).contains("revoked");
    }

    @Test
    void aTokenNeedsItsTimeAndAHostThatIsNotRevoked() {
        TlsFiles files = cluster.layout.pki().issue("CN=login-2,O=login", TestPki.valid());
        String token = token(key(files), LoginToken.LIFETIME, "alice", "vision");
        succeed(token, "whoami");
        succeed(cluster.bootstrapToken, "token revoke --certificate " + files.cert());

        await().atMost(SecuredCluster.PATIENCE)
                .untilAsserted(() -> assertThat(fail(token, "whoami")).contains("of login:login-2 is revoked"));
        assertThat(fail(token(host, Duration.ofSeconds(-1), "alice", "vision"), "whoami"))
                .contains("correct clocks");
        assertThat(fail(token(host, Duration.ofDays(1), "alice", "vision"), "whoami"))
                .contains("correct clocks");
        assertThat(fail(login("eve", "users"), "whoami")).contains("in no tenant");
        assertThat(fail(token(key(cluster.layout.pki().agent("n1")), LoginToken.LIFETIME, "alice", "vision"), "whoami"))
                .contains("no task on node:n1");
    }

    @Test
    void anAccountWithTheMostGroupsGetsThrough() {
        String[] groups = IntStream.range(0, LoginToken.GROUPS_MAX)
                .mapToObj(i -> i == 700 ? "vision" : "g" + i)
                .toArray(String[]::new);

        assertThat(succeed(login("many", groups), "whoami")).containsPattern("many +member +vision +login");
    }
}
