package io.surestate.dist;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The Debian packages as a machine with systemd takes them. What a machine lacks skips the test, which says so. */
class PackagesIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    /** One of the five hosts that the tools for tests make; nobody else uses the last. */
    private static final int HOST = 5;

    private static final Path TOOLS = Shell.source().resolve("../shared/tools").normalize();
    /** How often the agent is restarted under its tasks. */
    private static final int RESTARTS = Integer.getInteger("surestate.restarts", 3);

    private final Shell shell = new Shell(Map.of(
            "NODE_DIR",
            Shell.source()
                    .resolve("dist/target/nodes")
                    .toAbsolutePath()
                    .normalize()
                    .toString()));

    private boolean booted;
    private boolean networked;

    private static String packages() {
        try (Stream<Path> files = Files.list(Shell.source().resolve("dist/target"))) {
            return files.filter(file -> file.toString().endsWith(".deb"))
                    .sorted()
                    .map(file -> file.toAbsolutePath().normalize().toString())
                    .collect(Collectors.joining(" "));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private boolean has(String program) {
        return shell.run("sh -c 'command -v " + program + " >/dev/null'", 10).exit() == 0;
    }

    private String run(String command) {
        Shell.Result result = shell.run(command, 300);
        assertThat(result.exit()).as(command + "\n" + result.output()).isZero();
        return result.output();
    }

    @Test
    @Tag("packaging")
    void lintianHasNoErrors() {
        assumeTrue(has("lintian"), "no lintian here (Debian: lintian)");
        String lintian = "lintian --allow-root --fail-on none ";
        assertThat(shell.run(lintian + packages(), 300).output().lines())
                // Where a file is damaged, it warns that it cannot check it, and goes on.
                .noneMatch(line -> line.startsWith("E:") || line.startsWith("warning: cannot run"));
    }

    /** dpkg refuses to install a package that contains a file of another. */
    @Test
    @Tag("packaging")
    @Tag("smoke")
    void noFileIsInTwoPackages() {
        assumeTrue(has("dpkg-deb"), "no dpkg-deb here");
        assertThat(Stream.of(packages().split(" "))
                        .flatMap(deb -> run("dpkg-deb --fsys-tarfile " + deb + " | tar t")
                                .lines())
                        .filter(path -> !path.endsWith("/")))
                .contains("./usr/lib/surestate/lib/surestated.options")
                .doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(strings = {"surestated.service", "surestate-commands.service"})
    void aUnitIsShutOffFromTheMachine(String unit) {
        assumeTrue(has("systemd-analyze"), "no systemd-analyze here");
        Path units = Shell.source().resolve("conf/systemd");
        String security = run("systemd-analyze security --no-pager --offline=true " + units.resolve(unit));
        String level = security.replaceAll("(?s).*exposure level for \\S+: ([0-9.]+).*", "$1");
        assertThat(Double.parseDouble(level)).isLessThan(2.5);
    }

    private String node(String command) {
        return run("bash " + TOOLS.resolve("systemd-node.sh") + " exec " + HOST
                + " env SSCTL_CONFIG=/tmp/surestate-cluster/ssctl.yaml " + command);
    }

    private void boot() {
        assumeTrue(Files.exists(TOOLS.resolve("systemd-node.sh")), "no tools to boot a systemd: " + TOOLS);
        assumeTrue(run("id -u").strip().equals("0"), "only root can boot a systemd");
        assumeTrue(has("dpkg") && has("unshare") && has("ip"), "dpkg, unshare or ip is missing");
        if (!run("ip netns list").contains("rh" + HOST)) {
            run("bash " + TOOLS.resolve("net-hosts.sh") + " up");
            networked = true;
        }
        booted = true;
        shell.run("bash " + TOOLS.resolve("systemd-node.sh") + " start " + HOST, 60);
        assertThat(shell.run(
                                "bash " + TOOLS.resolve("systemd-node.sh") + " exec " + HOST
                                        + " systemctl is-system-running",
                                60)
                        .output())
                .containsAnyOf("running", "degraded");
        assumeTrue(
                shell.run("bash " + TOOLS.resolve("systemd-node.sh") + " exec " + HOST + " ls " + packages(), 60)
                                .exit()
                        == 0,
                "the booted system does not see the packages; it has a /tmp of its own");
    }

    @AfterEach
    void powerOff() {
        if (booted) {
            shell.run("bash " + TOOLS.resolve("systemd-node.sh") + " stop " + HOST, 60);
        }
        if (networked) {
            shell.run("bash " + TOOLS.resolve("net-hosts.sh") + " down", 60);
        }
    }

    @Test
    @Tag("packaging")
    void installedStartedRestartedUpgradedAndRemovedUnderRunningTasks() {
        boot();
        node(Shell.source().toAbsolutePath() + "/dist/src/test/resources/declare-java");
        Document.of("docs/start/install.md", "docs/start/configure.md")
                .commands('#')
                .forEach(command -> node(meant(command)));
        String said = node(
                "systemd-analyze verify surestated.service surestate-agent.service surestate-keeper.service surestate-commands.service surestate-login.service");
        assertThat(said.lines().filter(line -> line.contains("surestate"))).isEmpty();
        await().atMost(SOON)
                .until(() -> node("systemctl show surestated -p StatusText").contains("leads"));
        await().atMost(SOON).until(() -> node("ssctl node list").contains("READY"));

        // This host has no login service that could name the servers.
        node("mkdir /etc/systemd/system/surestate-commands.service.d");
        node(
                "sh -c 'printf \"%s\\n\" \"[Service]\" ExecStart= \"ExecStart=/usr/bin/surestate-commands --servers 127.0.0.1:7300\""
                        + " >/etc/systemd/system/surestate-commands.service.d/servers.conf'");
        node("systemctl daemon-reload");
        node("systemctl enable --now surestate-commands");
        await().atMost(SOON)
                .until(() -> node("journalctl -u surestate-commands").contains("listening"));
        // No JVM starts within this limit.
        assertThat(node("sh -c 'ulimit -v 100000; SSCTL_RESIDENT=1 ssctl node list'"))
                .contains("READY");

        // What the agent starts may do no more than itself: it reads there what is wrong with GPUs.
        assertThat(node("ssctl job run --name log --follow -- dmesg")).isNotBlank();

        node("ssctl job run --name steady --count 12 --cpu 100m -- sleep 100000");
        await().atMost(SOON)
                .until(() -> pids().lines().filter(pid -> !pid.isBlank()).count() == 12);
        String before = pids();
        for (int i = 0; i < RESTARTS; i++) {
            node("systemctl restart surestate-agent");
        }
        await().atMost(SOON).until(() -> node("ssctl node list").contains("READY"));
        assertThat(pids()).isEqualTo(before);

        node("dpkg -i " + packages());
        await().atMost(SOON)
                .until(() -> node("systemctl is-active surestated surestate-agent surestate-keeper surestate-commands")
                        .equals("active\n".repeat(4)));
        await().atMost(SOON).until(() -> node("ssctl job get steady").contains("RUNNING"));
        assertThat(pids()).isEqualTo(before);

        node("dpkg -r surestate-agent");
        assertThat(pids()).isEqualTo(before);
        node("dpkg -r surestate-server surestate-cli surestate-common");
        node("test -d /var/lib/surestate");
        node("dpkg -P surestate-server");
        node("test ! -e /var/lib/surestate");
    }

    /** What a person does who follows the document: is where the packages are, has one host, and lets the admin's tasks run as root. */
    private static String meant(String command) {
        if (command.startsWith("editor ")) {
            return "sed -i 's/admin: nobody/admin: root/' " + command.substring("editor ".length());
        }
        Path here = Shell.source().resolve("dist/target").toAbsolutePath().normalize();
        return "sh -c 'cd " + here + " && "
                + command.replace("/root/", "/tmp/").replaceAll("--host .*", "--host server-1=127.0.0.1") + "'";
    }

    private String pids() {
        return node("sh -c 'pgrep -xf \"sleep 100000\" || true'");
    }
}
