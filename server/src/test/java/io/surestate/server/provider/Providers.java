package io.surestate.server.provider;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.surestate.manifest.config.ConfigFile;
import io.surestate.server.config.ServerConfig;
import io.surestate.server.thread.ServerThreads;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Opens providers from their configuration, and finds the programs that tests run beside them. */
final class Providers {
    private Providers() {}

    /** @param keys of one entry of {@code poolProviders}, in YAML's flow style and without the name */
    static ProviderConfig config(Path directory, String keys) throws IOException {
        Path file = Files.writeString(directory.resolve("surestated.yaml"), """
                clusterId: c
                serverId: s
                servers: [{id: s, peer: "127.0.0.1:1", client: "127.0.0.1:2"}]
                dataDir: /nowhere
                poolProviders: [{name: p, %s}]
                """.formatted(keys));
        return ConfigFile.read(file, ServerConfig.class).poolProviders().get(0);
    }

    static PoolProvider open(Path directory, String keys, LongSupplier monotonicNanos) throws IOException {
        return config(directory, keys).open(Executors.newCachedThreadPool(ServerThreads.named("bmc")), monotonicNanos);
    }

    static PoolProvider.Request request(boolean force, String... nodes) {
        return new PoolProvider.Request("gpu", List.of(nodes), "key-7", force);
    }

    static Path script(Path file, String text) throws IOException {
        Files.writeString(file, "#!/bin/sh\n" + text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    /** Skips the test without it. */
    static Path program(String name) {
        Optional<Path> found = Stream.of(String.valueOf(System.getenv("PATH")).split(":", -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(found.isPresent(), name + " is not installed");
        return found.orElseThrow();
    }

    /** The output of a command that must succeed. */
    static String run(String... command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment()
                .keySet()
                .removeIf(name -> name.toLowerCase(Locale.ROOT).endsWith("_proxy"));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new AssertionError(List.of(command) + ": " + output);
        }
        return output;
    }
}
