package io.surestate.testkit.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A site's submit hook and mail program on three servers, called through a follower. */
@Tag("slurm")
class SubmitHookAndMailTest {
    private static final String HOOK = """
            #!/bin/sh
            cd "${0%/*}"
            request=$(cat)
            case $request in *'"name":"stuck"'*) touch entered; until [ -e released ]; do sleep 0.1; done ;; esac
            case $request in
              *'"priority":9'*) echo '{"allow": false, "message": "not so fast"}'; exit ;;
              *'"name":"moved"'*) echo '{"allow": true, "warning": "charged to speech", "amend": {"tenant": "speech"}}'; exit ;;
            esac
            if [ -e closed ]; then echo '{"allow": false, "message": "closed today"}'
            else echo '{"allow": true, "amend": {"timeLimitSeconds": 420}}'; fi
            """;
    private static final String MAILER = """
            #!/bin/sh
            cd "${0%/*}"
            [ ! -e down ] || { touch tried; exit 75; }
            cat >>mailbox
            """;

    @TempDir
    private Path directory;

    private SecuredCluster start() throws IOException {
        for (Map.Entry<String, String> program :
                Map.of("hook", HOOK, "mailer", MAILER).entrySet()) {
            Files.setPosixFilePermissions(
                    Files.writeString(directory.resolve(program.getKey()), program.getValue()),
                    PosixFilePermissions.fromString("rwx------"));
        }
        Files.writeString(
                directory.resolve("submitHook.yaml"), "{timeLimit: 10s, program: " + directory.resolve("hook") + "}");
        Files.writeString(
                directory.resolve("mail.yaml"),
                "{from: hpc@example.org, domain: example.org, program: " + directory.resolve("mailer") + "}");
        return new SecuredCluster(directory);
    }

    private static String run(SecuredCluster cluster, String token, String line) {
        SecuredCluster.Result result = cluster.ssctl(token, line);
        assertThat(result.exitCode()).as("%s: %s", line, result).isZero();
        return result.out().strip();
    }

    @Test
    void theHookAmendsAndRefusesButARetryKeepsItsOutcome() throws Exception {
        try (SecuredCluster cluster = start()) {
            String alice = cluster.token("alice --role user --tenant vision");
            String submit = "job run --hold --name first --request-id one -- true";
            run(cluster, alice, submit);
            assertThat(run(cluster, alice, "slurm squeue -h -o %l")).isEqualTo("7:00");

            Future<SecuredCluster.Result> stuck =
                    CompletableFuture.supplyAsync(() -> cluster.ssctl(alice, "job run --hold --name stuck -- true"));
            await().atMost(SecuredCluster.PATIENCE).until(() -> Files.exists(directory.resolve("entered")));
            run(cluster, alice, "job run --hold --name beside -- true");
            Files.createFile(directory.resolve("released"));
            stuck.get();

            Files.createFile(directory.resolve("closed"));
            assertThat(cluster.ssctl(alice, "slurm sbatch --wrap true").err()).contains("closed today");
            assertThat(cluster.ssctl(alice, "job run --dry-run -- true").err()).contains("closed today");
            assertThat(run(cluster, alice, submit)).contains("first");
            run(cluster, cluster.bootstrapToken, "job run --hold --class none -- true");
        }
    }

    @Test
    void theHookSeesUpdatesAndOnlyAnOperatorRaisesAPriority() throws Exception {
        try (SecuredCluster cluster = start()) {
            String alice = cluster.token("alice --role user --tenant vision");
            String root = cluster.bootstrapToken;
            String one = run(cluster, alice, "slurm sbatch --parsable --hold --wrap true");
            String two = run(cluster, alice, "slurm sbatch --parsable --hold --wrap true");

            assertThat(cluster.ssctl(alice, "job update " + one + " --priority 9")
                            .err())
                    .contains("not so fast");
            assertThat(cluster.ssctl(alice, "slurm scontrol update JobId=" + one + "," + two + " TimeLimit=60")
                            .err())
                    .contains("has amended the update");
            run(cluster, alice, "slurm scontrol update JobId=" + two + " TimeLimit=5");
            assertThat(run(cluster, alice, "slurm squeue -h -S i -o %l").lines())
                    .containsExactly("7:00", "5:00");

            assertThat(cluster.ssctl(alice, "job update " + one + " --priority 5")
                            .err())
                    .contains("maxPriority");
            run(cluster, root, "job update " + one + " --priority 9");

            assertThat(cluster.ssctl(alice, "job run --hold --name moved -- true")
                            .err())
                    .contains("vision, the tenant of alice");
            assertThat(cluster.ssctl(root, "job run --hold --name moved -- true")
                            .err())
                    .contains("charged to speech");
            assertThat(run(cluster, root, "job list --tenant speech")).contains("moved");
        }
    }

    @Test
    void anArraySendsOneMailWhichOutlivesItsLeader() throws Exception {
        try (SecuredCluster cluster = start()) {
            String alice = cluster.token("alice --role user --tenant vision");
            Path down = Files.createFile(directory.resolve("down"));
            String number = run(cluster, alice, "slurm sbatch --parsable --hold -a 1-5 --mail-type END --wrap true");
            run(cluster, alice, "slurm scancel " + number + "_[1-5]");
            await().atMost(SecuredCluster.PATIENCE).until(() -> Files.exists(directory.resolve("tried")));

            cluster.servers.restart(cluster.leader());
            Files.delete(down);

            await().atMost(SecuredCluster.PATIENCE)
                    .until(() -> !run(cluster, cluster.bootstrapToken, "get deliveries")
                            .contains("delivery"));
            assertThat(directory.resolve("mailbox"))
                    .content()
                    .containsOnlyOnce("Subject: Job " + number + " ")
                    .contains("To: alice@example.org", "5 cancelled");
            assertThat(cluster.ssctl(alice, "slurm sbatch --hold --mail-type END --mail-user <me> --wrap true")
                            .err())
                    .contains("ignored: --mail-type");
        }
    }
}
