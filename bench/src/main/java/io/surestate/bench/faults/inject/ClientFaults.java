package io.surestate.bench.faults.inject;

import io.surestate.bench.faults.testbed.Testbed;
import io.surestate.cli.SsctlMain;
import io.surestate.client.Endpoint;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.TestPki;
import io.surestate.tls.TlsFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/** Faults of a client process: {@code ssctl watch}, in the middle of its stream from the leader. */
final class ClientFaults {
    private static final Duration START_MAX = Duration.ofSeconds(60);

    private ClientFaults() {}

    static Injection inject(Scene scene, Function<ProcessHandle, Injection> fault) {
        ClusterLayout layout = scene.testbed().layout();
        File output = scene.testbed().scratch().resolve("watch.out").toFile();
        Process client = start(
                layout.endpoint(Testbed.SERVERS.indexOf(scene.leader())),
                layout.pki().issue("CN=admin,O=admin", TestPki.valid()),
                output);
        boolean watching = scene.testbed().await(START_MAX, () -> output.length() > 0) && client.isAlive();
        Injection injection = fault.apply(client.toHandle());
        return Injection.until(
                () -> Optional.of("ssctl watch, process " + client.pid())
                        .filter(text -> watching && injection.hasTakenEffect()),
                () -> {
                    long printed = output.length();
                    injection.heal();
                    scene.testbed().await(START_MAX, () -> !client.isAlive() || output.length() > printed);
                    client.destroyForcibly();
                });
    }

    private static Process start(Endpoint server, TlsFiles tls, File output) {
        try {
            return new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-XX:+UseSerialGC",
                            "-XX:-UsePerfData",
                            "-cp",
                            System.getProperty("java.class.path"),
                            SsctlMain.class.getName(),
                            "watch",
                            "--ca=" + tls.ca(),
                            "--cert=" + tls.cert(),
                            "--key=" + tls.key(),
                            "--server",
                            server.toString())
                    .redirectOutput(output)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException cannotStart) {
            throw new UncheckedIOException(cannotStart);
        }
    }
}
