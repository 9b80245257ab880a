package io.surestate.server.provider;

import static io.surestate.server.provider.Providers.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example provider against moto on a loopback port, with dummy keys and no look-up of metadata. */
@Tag("pools")
class Ec2ExampleTest {
    private static final Path EXAMPLE = Path.of("../conf/providers/ec2.py").toAbsolutePath();

    @TempDir
    private Path directory;

    @Test
    void startsEachNodeOnceAndTerminatesIt() throws IOException, InterruptedException {
        Path server = Providers.program("moto_server");
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Path log = directory.resolve("moto.log");
        ProcessBuilder builder = new ProcessBuilder(server.toString(), "-H", "127.0.0.1", "-p", Integer.toString(port))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment()
                .putAll(Map.of("AWS_EC2_METADATA_DISABLED", "true", "MOTO_EC2_LOAD_DEFAULT_AMIS", "false"));
        Process moto = builder.start();
        try {
            await().atMost(Duration.ofMinutes(3))
                    .until(() -> Files.readString(log).contains("Running on"));
            use(Providers.script(directory.resolve("python"), """
                    exec env -i PATH='%s' HOME=%s EC2_CLUSTER=test AWS_ENDPOINT_URL=http://127.0.0.1:%d \\
                      AWS_EC2_METADATA_DISABLED=true AWS_ACCESS_KEY_ID=dummy AWS_SECRET_ACCESS_KEY=dummy \\
                      AWS_DEFAULT_REGION=us-east-1 '%s' "$@"
                    """.formatted(
                            System.getenv("PATH"), directory, port, server.resolveSibling("python3"))));
        } finally {
            moto.descendants().forEach(ProcessHandle::destroyForcibly);
            moto.destroyForcibly().waitFor();
        }
    }

    private void use(Path python) throws IOException, InterruptedException {
        // A boto3 that ignores the variable would call Amazon.
        assertThat(ec2(python, "meta.endpoint_url")).startsWith("http://127.0.0.1:");
        Path wrapper = Providers.script(directory.resolve("provider"), "exec " + python + " " + EXAMPLE);
        PoolProvider provider = Providers.open(directory, "program: " + wrapper + ", timeLimit: 5m", () -> 0);
        ec2(
                python,
                "create_launch_template(LaunchTemplateName='test-gpu', LaunchTemplateData={'ImageId': 'ami-1', 'InstanceType': 'm5.large'})");
        assertThat(provider.add(request(false, "n1")).nodes()).isEmpty();
        provider.add(request(false, "n1", "n2"));
        assertThat(ec2(python, "describe_instances()['Reservations'].__len__()"))
                .isEqualTo("2");
        provider.remove(request(false, "n1"));
        assertThat(provider.status("gpu", List.of("n1", "n2"))).containsExactly("n1");
        assertThat(provider.list("gpu", List.of())).containsExactly("n2");
    }

    private static String ec2(Path python, String expression) throws IOException, InterruptedException {
        return Providers.run(python.toString(), "-c", "import boto3; print(boto3.client('ec2')." + expression + ")")
                .strip();
    }
}
