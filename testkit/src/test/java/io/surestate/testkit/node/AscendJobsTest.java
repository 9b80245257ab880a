package io.surestate.testkit.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.api.Tokens;
import io.surestate.server.access.auth.AuthConfig;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.testkit.cluster.UserShell;
import io.surestate.tls.TlsFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs share a node with four NPUs, under a stand-in that enforces the rules of Ascend's driver. */
@Tag("agent")
class AscendJobsTest {
    private static final String IGNORED = " surestate: deviceSharing ALL is ignored for NPUs without device-share";

    @TempDir
    Path root;

    /** It lies in /dev, which the containers of steps get from the node. */
    private Path devices;

    @BeforeEach
    void makeDeviceDirectory() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can make device files");
        assumeTrue(
                Stream.of("/usr/sbin/runc", "/usr/bin/busybox").map(Path::of).allMatch(Files::exists),
                "runc or busybox-static is missing: run .ci/packages");
        devices = Files.createTempDirectory(Path.of("/dev"), "surestate-test");
    }

    @AfterEach
    void removeDevices() throws IOException {
        if (devices != null) {
            for (int chip = 0; chip < 4; chip++) {
                Files.deleteIfExists(devices.resolve("davinci" + chip));
            }
            Files.delete(devices);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "authenticated, REQUIRED, nobody",
        "authenticated, OFF, nobody",
        "anonymous, REQUIRED, nobody",
        "anonymous, OFF, nobody",
        "pod, OFF, nobody",
        "pod, REQUIRED, root"
    })
    void eachTaskAndStepComputesOnItsOwnChips(String site, String cgroups, String account) throws Exception {
        assumeTrue(
                !site.equals("anonymous")
                        || Files.readSymbolicLink(Path.of("/proc/self/ns/pid"))
                                .toString()
                                .equals("pid:[4026531836]"),
                "this machine is a container");
        boolean hasAllCapabilities = Files.readAllLines(Path.of("/proc/self/status")).stream()
                .anyMatch(line -> line.matches("CapEff:.*[37f]f{9}"));
        boolean seesAll = site.equals("anonymous") || (account.equals("root") && hasAllCapabilities);

        assertThat(runSession(site, cgroups, account))
                .containsExactly(
                        "first chips=01",
                        "exec chips=01",
                        "without chips=",
                        "gang chips=2 chips=3",
                        seesAll ? "all chips=23 chips=23" : "all chips=2 chips=3" + IGNORED + IGNORED,
                        "containers chips=2 chips=3",
                        "container chips=23",
                        "container-exec chips=23",
                        "steps chips=2 chips=23 chips=23",
                        "container-step chips=23 chips=23",
                        "container-steps chips=01 chips=23");
    }

    private List<String> runSession(String site, String cgroups, String account) throws Exception {
        ClusterLayout layout = ClusterLayout.of(root.resolve("cluster"), 1).withLongLease();
        String credentials = "";
        if (site.equals("authenticated")) {
            layout = layout.secured(AuthConfig.withBootstrapToken(Tokens.generate()));
            TlsFiles files = layout.pki().issue("CN=alice,OU=research,O=user", TestPki.valid());
            credentials =
                    "SSCTL_CA='%s' SSCTL_CERT='%s' SSCTL_KEY='%s'".formatted(files.ca(), files.cert(), files.key());
        }
        UserShell shell = new UserShell(layout, UserShell.publicClassPath(root));
        Path plugin = install(shell);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout)) {
            cluster.addAgentConfig("n1", """
                    discovery: {plugins: ['%s']}
                    drivers: {controlGroups: '%s', user: %s, accounts: {alice: %3$s}, mounts: ['%s'], images: ['%4$s']}
                    """.formatted(plugin, cgroups, account, root));
            if (site.equals("pod")) {
                cluster.useWrapper("n1", List.of("unshare", "--mount"));
            }
            cluster.startAgent("n1", "0-1", "4Gi");
            await().atMost(Duration.ofMinutes(3))
                    .ignoreExceptions()
                    .until(() -> api.node("n1").getUsage().getDevicesFree() == 4);
            return shell.run("cd ../work; " + credentials + " bash session").results();
        }
    }

    /** Makes the device files and the directory of the session, and returns the plug-in that lists the NPUs. */
    private Path install(UserShell shell) throws Exception {
        Path work = Files.createDirectories(root.resolve("work"));
        for (String script : List.of("session", "use-npus")) {
            try (InputStream text = getClass().getResourceAsStream("/ascend/" + script)) {
                UserShell.script(work.resolve(script), new String(text.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        UserShell.Result made = shell.run("""
                set -e; cd ../work; chmod 777 .; chmod 755 .. DEVICES
                echo DEVICES $(readlink /proc/self/ns/mnt) >node
                for n in 0 1 2 3; do
                  mknod -m 666 DEVICES/davinci$n c 60 $n
                  echo "- {ordinal: $n, kind: NPU, vendor: Huawei, hardwareId: npu-$n, files: [DEVICES/davinci$n]}"
                done >npus
                """.replace("DEVICES", devices.toString()));
        assertThat(made.exitCode()).as(made.output()).isZero();
        return UserShell.script(work.resolve("plugin"), "echo devices:; cat " + work.resolve("npus"));
    }
}
