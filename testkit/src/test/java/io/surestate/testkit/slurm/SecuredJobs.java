package io.surestate.testkit.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.testkit.cluster.InProcessSsctl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** Has a secured cluster and an image with BusyBox for the cases of a class. Bob's jobs run as nobody, and Alice's as root. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SecuredJobs {
    Optional<SlurmSite> site = Optional.empty();
    Path root;
    InProcessSsctl bob;
    InProcessSsctl alice;

    abstract void startNodes(SlurmSite started);

    @BeforeAll
    void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS, factory = TempDirFactory.Standard.class) Path directory)
            throws Exception {
        assumeTrue(
                System.getProperty("user.name").equals("root")
                        && Stream.of("/usr/bin/busybox", "/usr/sbin/runc", "/usr/bin/python3")
                                .allMatch(tool -> Files.exists(Path.of(tool))),
                "needs root, runc, Python and busybox-static: run .ci/packages");
        root = Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        site = Optional.of(new SlurmSite(root));
        startNodes(site.get());
        bob = site.get().ssctl(root, "CN=bob,OU=research,O=user");
        alice = site.get().ssctl(root, "CN=alice,OU=research,O=user");
        shell("mkdir -p image/bin; cp /usr/bin/busybox image/bin; image/bin/busybox --install image/bin");
    }

    @AfterAll
    void end() {
        site.ifPresent(SlurmSite::close);
    }

    List<String> shell(String script) throws Exception {
        return site.orElseThrow().run(root, "umask 022; " + script);
    }

    /** Returns the command line that submits a job. In its further keys, ROOT stands for the test's directory. */
    String job(String name, String keys, String script) throws IOException {
        return "job submit -f "
                + Files.writeString(
                        root.resolve("job.yaml"),
                        "name: %s\nresources: {cpu: 10m, memory: 128Mi}\n%s\ncommand: |\n%s"
                                .formatted(name, keys.replace("ROOT", root.toString()), script.indent(2)));
    }

    /** Runs a job of Bob's to its end, and returns the sorted lines of its log. */
    List<String> run(String name, String keys, String script) throws IOException {
        bob.succeed(job(name, keys, script));
        return log(bob, name);
    }

    static List<String> log(InProcessSsctl user, String name) {
        var _ = user.run("job wait " + name);
        InProcessSsctl.Result log = user.run("job logs " + name);
        return (log.out() + log.err())
                .lines()
                .map(line -> line.replaceFirst("^\\[main/\\d] ", ""))
                .filter(line -> !line.startsWith("surestate: running the set-up"))
                .sorted()
                .toList();
    }

    void awaitOutput(String command, String pattern) {
        await().atMost(Duration.ofMinutes(3))
                .pollInterval(Duration.ofMillis(300))
                .untilAsserted(() -> {
                    InProcessSsctl.Result result = bob.run(command);
                    assertThat(result.out() + result.err()).containsPattern(pattern);
                });
    }
}
