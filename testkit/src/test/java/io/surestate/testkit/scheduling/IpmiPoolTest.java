package io.surestate.testkit.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.client.Endpoint;
import io.surestate.daemon.ServiceManager;
import io.surestate.manifest.config.ConfigFile;
import io.surestate.server.ServerAssembly;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.datadir.FirstStart;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.DefaultSignals;
import io.surestate.testkit.cluster.InProcessSsctl;
import io.surestate.testkit.cluster.NodeProcesses;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real server switches a simulated BMC with ipmitool, whose power-on starts a real agent. */
@Tag("pools")
@Tag("smoke")
class IpmiPoolTest {
    private static final Duration SOON = Duration.ofMinutes(3);
    private static final Path SIMULATOR = Path.of("/usr/bin/ipmi_sim");

    @TempDir
    private Path directory;

    @Test
    void aJobSwitchesItsNodeOnAndTheIdleTimeOff() throws IOException, InterruptedException {
        assumeTrue(
                Files.exists(SIMULATOR) && Files.exists(Path.of("/usr/bin/ipmitool")),
                "openipmi or ipmitool is not installed");
        int bmcPort;
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            bmcPort = free.getLocalPort();
        }
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        Process bmc = startBmc(bmcPort, layout.endpoint(0));
        Path config = write(
                "surestated.yaml",
                ConfigFile.write(layout.config(0)) + """

                poolProviders:
                  - {name: rack, ipmi: {n1: "127.0.0.1:%d"}, user: pool, passwordFile: %s, cipherSuite: 3}
                """.formatted(bmcPort, write("password", "secret\n")));
        List<Throwable> faults = new CopyOnWriteArrayList<>();
        try (ServerAssembly server =
                new ServerAssembly(ConfigFile.read(config, ServerConfig.class), FirstStart.BOOTSTRAP, faults::add)) {
            server.start(ServiceManager.ofThisProcess());
            use(new InProcessSsctl(
                    directory, Map.of("SSCTL_SERVER", layout.endpoint(0).toString())));
        } finally {
            bmc.destroyForcibly().waitFor();
            new ProcessBuilder(directory.resolve("chassis").toString(), "set", "power", "0")
                    .start()
                    .waitFor();
            NodeProcesses.killAll(directory.resolve("n1"));
        }
        assertThat(faults).isEmpty();
    }

    private void use(InProcessSsctl ssctl) throws IOException {
        String pool =
                "pool: {name: gpu, provider: %s, nodes: [%s], idleTime: 1s, price: \"2.50\", template: {cores: 1, memory: 1Gi}}";
        await().atMost(SOON).until(() -> ssctl.run("get pools").exitCode() == 0);
        assertThat(ssctl.run("apply -f -", pool.formatted("typo", "n1")).err()).contains("poolProviders: rack");
        assertThat(ssctl.run("apply -f -", pool.formatted("rack", "n2")).err()).contains("n2", "BMC");
        ssctl.succeed("apply -f " + write("pool.yaml", pool.formatted("rack", "n1")));
        assertThat(ssctl.succeed("slurm sinfo -h -p gpu")).containsPattern("gpu .* idle~ n1");

        Path hold = write("hold", "");
        ssctl.succeed("job run --name first --pool gpu --cpu 1 --memory 64Mi -- true");
        await().atMost(SOON)
                .until(() -> ssctl.succeed("job explain first").contains("the start of 1 node of pool gpu, due by"));
        assertThat(ssctl.succeed("job get first")).contains("the start of 1 node of pool gpu");
        Files.delete(hold);
        ssctl.succeed("job wait first");

        await().atMost(SOON).until(() -> ssctl.succeed("slurm sinfo -h").contains("idle~"));
        assertThat(directory.resolve("pid")).doesNotExist();
        await().atMost(SOON)
                .untilAsserted(() ->
                        assertThat(ssctl.succeed("get pool")).containsPattern("gpu +rack +0 +1 +0 +0 +0 +0 +1 .*%"));
        ssctl.succeed("apply -f " + write("again.yaml", ssctl.succeed("get pool gpu -o yaml")));
        ssctl.succeed("delete pool gpu");
    }

    /** The machine does not finish its boot while the file {@code hold} exists. */
    private Process startBmc(int port, Endpoint server) throws IOException {
        write("agent.yaml", """
                clusterId: %s
                nodeName: n1
                servers: ["%s"]
                dataDir: %s
                resources: {cores: "0", memory: 1Gi}
                """.formatted(ClusterLayout.CLUSTER_ID, server, directory.resolve("n1")));
        Path chassis = write("chassis", """
                #!/bin/sh
                cd %s
                case "$*" in
                  *"get power") if [ -e pid ]; then echo power:1; else echo power:0; fi ;;
                  *"set power 1") setsid "$0" boot </dev/null >agent.log 2>&1 & echo $! >pid ;;
                  *"set power 0" | *"set shutdown 1") [ ! -e pid ] || kill "$(cat pid)"; rm -f pid ;;
                  boot)
                    while [ -e hold ]; do sleep 0.1; done
                    exec %s -XX:TieredStopAtLevel=1 -cp '%s' io.surestate.agent.AgentMain --config agent.yaml ;;
                esac
                """.formatted(
                        directory,
                        Path.of(System.getProperty("java.home"), "bin", "java"),
                        System.getProperty("java.class.path")));
        Files.setPosixFilePermissions(chassis, PosixFilePermissions.fromString("rwx------"));
        Path lan = write("lan.conf", """
                name "bmc"
                set_working_mc 0x20
                startlan 1
                  addr 127.0.0.1 %d
                  priv_limit admin
                  allowed_auths_admin md5
                  guid 00112233445566778899aabbccddeeff
                endlan
                chassis_control "%s"
                user 2 true "pool" "secret" admin 10 md5
                """.formatted(port, chassis));
        Path commands = write("bmc.emu", """
                mc_setbmc 0x20
                mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02
                mc_enable 0x20
                """);
        return DefaultSignals.process(
                        SIMULATOR.toString(),
                        "-n",
                        "-c",
                        lan.toString(),
                        "-f",
                        commands.toString(),
                        "-s",
                        directory.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("bmc.log").toFile())
                .start();
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }
}
