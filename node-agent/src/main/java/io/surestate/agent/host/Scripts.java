package io.surestate.agent.host;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The scripts that run beside the agent, each in a session of its own. Stateless. */
public final class Scripts {
    private Scripts() {}

    /** Puts a script that is shipped with the agent into {@code directory}. What runs from an older one is not disturbed. */
    public static Path install(Class<?> owner, String name, Path directory) throws IOException {
        byte[] content = read(owner, name);
        Files.createDirectories(directory);
        Path script = directory.toAbsolutePath().resolve(name);
        DurableFiles.replace(script, content);
        return script;
    }

    /** Returns the content of a script that is shipped with the agent. */
    public static byte[] read(Class<?> owner, String name) throws IOException {
        try (InputStream in = owner.getResourceAsStream(name)) {
            if (in == null) {
                throw new IllegalStateException(name + ": missing (expected: a part of this program)");
            }
            return in.readAllBytes();
        }
    }

    /**
     * Returns a program that runs with a job's variables, with a first line under which those do not affect Perl. Under {@code -t} it
     * ignores PERL5OPT, PERL5LIB and PERLIO, {@code -X} silences the warnings about taint, and {@code -C0} overrides PERL_UNICODE.
     */
    public static String readForJobs(Class<?> owner, String name) throws IOException {
        Path perl = Tools.path("perl").orElse(Path.of("/usr/bin/perl"));
        return new String(read(owner, name), StandardCharsets.UTF_8)
                .replaceFirst("\\A#!.*perl\n", "#!" + perl + " -tXC0\n");
    }

    /** Installs what {@link #readForJobs} returns, for every account. */
    public static Path installForJobs(Class<?> owner, String name, Path directory) throws IOException {
        Path script = directory.toAbsolutePath().resolve(name);
        DurableFiles.replace(script, readForJobs(owner, name).getBytes(StandardCharsets.UTF_8));
        makeExecutable(script);
        return script;
    }

    /** Lets everybody run it: tasks may have accounts of their own. */
    public static void makeExecutable(Path script) throws IOException {
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }

    /** Starts a Perl script with {@code arguments}, apart from this process' session, environment and files. */
    public static void launch(Path script, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("perl", script.toString()));
        command.addAll(arguments);
        start(command, ProcessBuilder.Redirect.from(new File("/dev/null")));
    }

    /** As {@link #launch} any program, with this as its standard input. */
    public static Process start(List<String> program, ProcessBuilder.Redirect input) throws IOException {
        List<String> command = new ArrayList<>(List.of("setsid"));
        command.addAll(program);
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectInput(input)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("PATH", Tools.PATH);
        environment.put("LANG", "C");
        environment.put("SHELL", "/bin/sh");
        return builder.start();
    }
}
