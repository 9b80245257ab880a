package io.surestate.cli.resident;

import io.surestate.client.Endpoint;
import io.surestate.command.Caller;
import io.surestate.command.input.ProcFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The process that runs commands for clients.
 *
 * @param shared whether it serves several accounts, and so takes no key and no long command
 * @param mayConnect says whether it may connect to these servers
 * @param program the jar of {@code ssctl}
 * @param greeting lets a client see whether its own JVM would have the same program and network
 * @param mounts names the mount namespace
 * @param cpuLimit after which the kernel ends the process
 */
record Host(
        boolean shared,
        Predicate<List<Endpoint>> mayConnect,
        Path program,
        String greeting,
        String mounts,
        Optional<Duration> cpuLimit) {
    private static final Pattern CPU_LIMIT = Pattern.compile("(?m)^Max cpu time +([0-9]{1,9}) ");

    static Host of(boolean shared, Predicate<List<Endpoint>> mayConnect, Path program) throws IOException {
        return new Host(
                shared,
                mayConnect,
                program,
                String.join(
                        "\0",
                        String.valueOf(program.getFileName()),
                        Long.toString(Files.size(program)),
                        Long.toString(Files.getLastModifiedTime(program).to(TimeUnit.SECONDS)),
                        namespace("net")),
                namespace("mnt"),
                ProcFiles.read(Caller.SELF, "self/limits").stream()
                        .flatMap(limits -> CPU_LIMIT.matcher(limits).results())
                        .map(limit -> Duration.ofSeconds(Long.parseLong(limit.group(1))))
                        .findFirst());
    }

    /** The program is the last entry of the class path. */
    static Host ofThisProgram(boolean shared, Predicate<List<Endpoint>> mayConnect) throws IOException {
        return of(
                shared,
                mayConnect,
                Path.of(System.getProperty("java.class.path").replaceFirst(".*:", "")));
    }

    private static String namespace(String kind) throws IOException {
        return Files.readSymbolicLink(Path.of("/proc/self/ns", kind)).toString();
    }

    byte[] greetingBytes() {
        return greeting.getBytes(StandardCharsets.UTF_8);
    }

    /** Whether this process will live as long as a caller's job: the end of another login session would kill it. */
    boolean outlasts(Caller caller) {
        return !shared
                && cpuLimit.isEmpty()
                && ProcFiles.read(caller, "self/cgroup").equals(ProcFiles.read(Caller.SELF, "self/cgroup"));
    }

    /** The other half is for the commands that are running. */
    boolean hasUsedHalfItsCpuTime() {
        return cpuLimit.flatMap(limit -> ProcessHandle.current()
                        .info()
                        .totalCpuDuration()
                        .filter(used -> used.multipliedBy(2).compareTo(limit) > 0))
                .isPresent();
    }
}
