package io.surestate.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the image with runc, under the account that it names and in a network namespace with only loopback. An image for another CPU is emulated. */
@Tag("image")
class ImageIT {
    private static final String SCRIPT = """
            echo uid=$(id -u)
            echo architecture=$(dpkg --print-architecture)
            ipmitool -V
            modprobe --version
            mount --version
            ls /usr/lib/*/libibverbs.so.1 /etc/libibverbs.d/mlx5.driver
            echo "/root has mode $(stat -c %a /root)"
            cd /tmp
            ssctl cluster init --dir c --cluster-id image --host n1=127.0.0.1
            cd c/hosts/n1
            sed -i 's#/etc/surestate/##; s#^dataDir:.*#dataDir: /var/lib/surestate/data#' surestated.yaml
            sed -i 's#/etc/surestate/##; s#^dataDir:.*#dataDir: /tmp/agent#; /^drivers:/,/^[a-z]/{/^drivers:/d;/^ /d}' surestate-agent.yaml
            echo 'drivers: {controlGroups: "OFF", isolateJobs: false, accounts: {admin: surestate}}' >>surestate-agent.yaml
            surestate-operator --help
            """;

    private static final String JOB = """
            surestated --config surestated.yaml --bootstrap &
            surestate-agent --config surestate-agent.yaml &
            export SSCTL_CONFIG=/tmp/c/ssctl.yaml
            until ssctl node list | grep -q READY; do kill -0 $!; done
            ssctl job run --follow -- sh -c 'echo task on $SURESTATE_NODE'
            """;

    private static final String ARCHITECTURE = System.getProperty("surestate.architecture", "host");

    @TempDir
    Path directory;

    @Test
    void aSecuredServerAndAnAgentRunAJobWithoutRoot() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: runc needs root here");
        Path bundle = directory.resolve("bundle");
        String host = run("dpkg", "--print-architecture").strip();
        String architecture = ARCHITECTURE.equals("host") ? host : ARCHITECTURE;
        // qemu-user makes up /proc/self/stat, by which the agent identifies its processes.
        boolean emulated = !architecture.equals(host);
        run("umoci", "unpack", "--image", System.getProperty("surestate.image"), bundle.toString());
        File file = bundle.resolve("config.json").toFile();
        ObjectMapper json = new ObjectMapper();
        ObjectNode config = (ObjectNode) json.readTree(file);
        config.withObject("/process")
                .put("terminal", false)
                .putArray("args")
                .add("timeout")
                .add("5m")
                .add("sh")
                .add("-ec")
                .add(emulated ? SCRIPT : SCRIPT + JOB);
        json.writeValue(file, config);

        String output = run(
                "runc",
                "--root",
                directory.resolve("state").toString(),
                "run",
                "--bundle",
                bundle.toString(),
                UUID.randomUUID().toString());

        // JUnit would warn of each absolute link.
        run("rm", "-rf", bundle.toString());
        assertThat(output).contains("uid=65532", "/root has mode 700", "Usage: surestate-operator");
        assertThat(output).contains("architecture=" + architecture, emulated ? "Created c." : "task on n1");
    }

    private static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output;
    }
}
