package io.surestate.testkit.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.Tokens;
import io.surestate.api.v1.JobPhase;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.UserShell;
import io.surestate.testkit.example.Repository;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Jobs use their tokens on three secured servers, and run isolated under an ordinary account. */
@Tag("security")
class ChildJobsWireTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String ADMIN = Tokens.generate();
    private static final String RUN = "job run --cpu 10m --memory 64Mi ";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path root;

    private static ClusterLayout layout;
    private static ProcessCluster cluster;
    private static Api api;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: only root can isolate jobs");
        Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxr-xr-x"));
        layout = ClusterLayout.of(root.resolve("cluster"), 3)
                .withLongLease()
                .secured(AuthConfig.withBootstrapToken(ADMIN));
        var _ = new UserShell(layout, UserShell.publicClassPath(root));
        Path hook = UserShell.script(root.resolve("hook"), """
                case $(cat) in
                  *'"name":"vetoed"'*) echo '{"allow": false, "message": "not today"}' ;;
                  *'"name":"moved"'*) echo '{"allow": true, "amend": {"tenant": "other"}}' ;;
                  *) echo '{"allow": true}' ;;
                esac""");
        Files.writeString(layout.sectionFile("submitHook"), "{timeLimit: 10s, program: " + hook + "}");
        cluster = ProcessCluster.start(layout);
        cluster.addAgentConfig(
                "n1",
                "drivers: {accounts: {alice: nobody, boss: nobody}, mounts: ['%s'], images: ['%1$s']}".formatted(root));
        cluster.startAgent("n1", "0-1", "4Gi");
        api = Api.of(layout);
        await().atMost(PATIENCE).ignoreExceptions().until(() -> api.readyNodes() == 1);
    }

    @AfterAll
    static void stop() {
        if (api != null) {
            api.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    private static InProcessSsctl with(String token) {
        String servers = layout.endpoints().stream().map(Object::toString).collect(Collectors.joining(","));
        return new InProcessSsctl(
                root,
                Map.of(
                        "SSCTL_SERVER",
                        servers,
                        "SSCTL_TOKEN",
                        token.strip(),
                        "SSCTL_CA",
                        layout.pki().ca().toString()));
    }

    private static void submit(InProcessSsctl owner, String manifest) throws Exception {
        owner.succeed("job submit -f " + Files.writeString(Files.createTempFile(root, "job", ".yaml"), manifest));
    }

    /** Starts a job that prints its token, and returns a client with that. */
    private static InProcessSsctl tokenOf(InProcessSsctl owner, String name, int maxChildren) throws Exception {
        submit(owner, """
                name: %s
                maxChildren: %d
                groups:
                  - {name: main, count: 2, minCount: 1, resources: {cpu: 10m, memory: 64Mi},
                     command: [sh, -c, 'cat .surestate/job-token; echo; exec sleep 600']}
                """.formatted(name, maxChildren));
        return withTokenIn(owner, name);
    }

    private static InProcessSsctl withTokenIn(InProcessSsctl owner, String name) {
        return with(await().atMost(PATIENCE)
                .until(
                        () -> owner.run("logs " + name + "/main/0").out(),
                        out -> out.startsWith("ssj_") && out.endsWith("\n")));
    }

    private static void assertRefused(InProcessSsctl caller, String command, String why) {
        InProcessSsctl.Result result = caller.run(command);
        assertThat(result.err()).as(command).contains(why);
        assertThat(result.exitCode()).as(command).isPositive();
    }

    private static void awaitCancelled(String... jobs) {
        for (String job : jobs) {
            await().atMost(PATIENCE)
                    .until(() -> api.job(job).getJob().getStatus().getPhase() == JobPhase.JOB_PHASE_CANCELLED);
        }
    }

    @Test
    void theTokenOfAnAdminsJobIsAMemberThatSeesOnlyItsChildren() throws Exception {
        String token = with(ADMIN).succeed("token create boss --role admin").strip();
        InProcessSsctl boss = with(token);
        InProcessSsctl plain = tokenOf(boss, "plain", 0);
        InProcessSsctl parent = tokenOf(boss, "parent", 2);

        assertThat(plain.succeed("job get plain")).contains("RUNNING");
        assertRefused(plain, RUN + "-- true", "maxChildren");
        parent.succeed(RUN + "--name one -- sleep 600");
        assertThat(parent.succeed("job get one")).containsPattern("Parent: +parent ");
        assertThat(parent.succeed("job list")).contains("one").doesNotContain("plain");
        for (String command : "job get plain,job cancel plain,job resize plain --count 1,logs plain,job events plain"
                .split(",", -1)) {
            assertRefused(parent, command, "the job of the token");
        }
        assertRefused(plain, "job get one", "the job of the token");
        assertRefused(parent, "job exec one -- true", "the job of the token");
        assertRefused(parent, "token list", "PERMISSION_DENIED");
        Map.of(
                        "priority: 5", "at most 0",
                        "class: none", "only in a job that an admin submits",
                        "tenant: other", "the tenant of boss",
                        "maxChildren: 1", "0 in a child",
                        "trusted: true", "child of a trusted job",
                        "resumeFrom: plain", "the job of the token",
                        "dependencies: {afterOk: [plain]}", "the job of the token",
                        "inputs: [{job: plain}]", "the job of the token")
                .forEach((key, why) -> assertThat(
                                parent.run("job submit -f -", "name: more\ncommand: [sleep, '1']\n" + key)
                                        .err())
                        .as(key)
                        .contains(why));
        parent.succeed(RUN + "--name two -- sleep 600");
        assertRefused(parent, RUN + "-- true", "at most 2");
        parent.succeed("job cancel two");
        awaitCancelled("two");
        plain.succeed("job resize plain --count 1");

        with(ADMIN).succeed("token revoke " + Tokens.id(Tokens.sha256Hex(token)));
        assertRefused(parent, RUN + "-- true", "revoked");
        with(ADMIN).succeed("job cancel parent --force --yes");
        awaitCancelled("one");
        with(ADMIN).succeed("job cancel plain");
    }

    @Test
    void aContainerHasATokenWhoseChildrenPassTheSubmitHook() throws Exception {
        Path busybox = Path.of("/usr/bin/busybox");
        assumeTrue(
                Files.exists(busybox) && Files.exists(Path.of("/usr/sbin/runc")),
                "runc or busybox-static is missing: run .ci/packages");
        Path programs = Files.createDirectories(root.resolve("image/bin"));
        for (String program : List.of("sh", "cat", "sleep")) {
            Files.copy(busybox, programs.resolve(program), StandardCopyOption.COPY_ATTRIBUTES);
        }
        InProcessSsctl alice = with(with(ADMIN).succeed("token create alice --tenant default"));
        submit(alice, """
                name: boxed
                maxChildren: 1
                image: %s
                resources: {cpu: 250m, memory: 64Mi}
                command: cat ${SURESTATE_HOSTFILE%%/*}/job-token; echo; exec sleep 600
                """.formatted(programs.getParent()));
        InProcessSsctl parent = withTokenIn(alice, "boxed");

        assertRefused(parent, RUN + "--name vetoed -- true", "not today");
        assertRefused(parent, RUN + "--name moved -- true", "tenant");
        parent.succeed(RUN + "--name allowed -- sleep 600");
        alice.succeed("job cancel boxed");
        awaitCancelled("allowed");
    }

    @Test
    void aTaskNeedsNoConfigurationAndItsChildrenEndWithItUnderANewLeader() throws Exception {
        InProcessSsctl alice = with(with(ADMIN).succeed("token create alice --tenant default"));
        Path code = Files.createDirectory(root.resolve("code"));
        Files.copy(Path.of("src/test/python/parent.py"), code.resolve("parent.py"));
        Files.writeString(code.resolve("note"), "from the upload\n");
        Path library = Repository.file("client/src/main/python/surestate");
        assertThat(new ProcessBuilder("cp", "-r", library.toString(), code.toString())
                        .start()
                        .waitFor())
                .isZero();
        // The account's own settings must not be used.
        Files.writeString(code.resolve("config.yaml"), "token: wrong\n");
        Files.writeString(code.resolve("held.yaml"), "{name: held, held: true, command: [sleep, '1']}\n");
        submit(alice, """
                name: train
                maxChildren: 4
                checkpoint: {interval: 10m}
                upload: %s
                groups:
                  - name: trainer
                    resources: {cpu: "1", memory: 1Gi}
                    env: {SSCTL_CONFIG: config.yaml}
                    command: [sh, -c, '%s/bin/ssctl job submit -f held.yaml && python3 parent.py']
                  - {name: workers, count: 2, minCount: 1, targetCount: 1, restart: TASK,
                     resources: {cpu: 10m, memory: 64Mi}, command: [sleep, '600']}
                """.formatted(code, layout.directory()));
        await().atMost(PATIENCE)
                .until(() -> alice.run("job get gate").exitCode() == 0
                        || api.job("train").getJob().getStatus().getFinishedMillis() != 0);
        assertThat(api.job("train").getJob().getStatus().getPhase())
                .as(() -> alice.run("logs train").toString() + alice.run("job get train"))
                .isEqualTo(JobPhase.JOB_PHASE_RUNNING);

        String leader = api.status().getLeaderId();
        int killed = IntStream.range(0, 3)
                .filter(server -> layout.config(server).serverId().equals(leader))
                .findFirst()
                .orElseThrow();
        cluster.killServer(killed);
        await().atMost(PATIENCE).until(() -> alice.run("job cancel gate").exitCode() == 0);
        InProcessSsctl.Result waited = alice.run("job wait train");

        assertThat(alice.succeed("logs train/trainer/0"))
                .as(waited.err())
                .contains(
                        "from the upload",
                        "weights of step 7",
                        "nobody",
                        "jobs: train held running sweep",
                        "workers: 2");
        awaitCancelled("held", "running", "sweep");
        cluster.restartServer(killed);
    }
}
