package io.surestate.agent.launch;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directory, user, environment and command of a task. {@code launcher.pl} reads it from the task's directory.
 *
 * @param procsFiles of the control group to enter
 * @param deviceFilter to attach to that group first, as {@link io.surestate.agent.cgroup.ControlGroup#deviceFilter} has
 *     it; empty = none
 * @param directory to be in
 * @param cores to be pinned to; empty = not
 * @param account to become; empty = the agent's
 * @param ownNetwork it sees no network but a loopback of its own
 * @param environment all that the program gets
 * @param command the program and its arguments
 * @param options further instructions, such as those for {@code Sandbox.pm}
 */
public record LaunchPlan(
        List<Path> procsFiles,
        String deviceFilter,
        Path directory,
        NavigableSet<Integer> cores,
        Optional<String> account,
        boolean ownNetwork,
        Map<String, String> environment,
        List<String> command,
        List<Field> options) {

    /** One instruction to the launcher. */
    public record Field(String kind, String value) {}

    LaunchPlan with(List<Field> more) {
        return new LaunchPlan(
                procsFiles,
                deviceFilter,
                directory,
                cores,
                account,
                ownNetwork,
                environment,
                command,
                Stream.concat(options.stream(), more.stream()).toList());
    }

    /**
     * Its fields, each a kind and a value with a zero byte at the end, as no value can hold one.
     *
     * @param oomScore how readily the kernel kills it where the machine has no memory left, as in {@code /proc/PID/oom_score_adj}
     */
    String text(int oomScore) {
        StringBuilder text = new StringBuilder();
        add(text, "oom", Integer.toString(oomScore));
        procsFiles.forEach(procsFile -> add(text, "door", procsFile.toString()));
        if (!deviceFilter.isEmpty()) {
            add(text, "filter", deviceFilter);
        }
        add(text, "folder", directory.toString());
        if (!cores.isEmpty()) {
            add(text, "cores", cores.stream().map(Object::toString).collect(Collectors.joining(",")));
        }
        account.ifPresent(name -> add(text, "account", name));
        if (ownNetwork) {
            add(text, "network", "own");
        }
        options.forEach(field -> add(text, field.kind(), field.value()));
        environment.forEach((name, value) -> add(text, "variable", name + "=" + value));
        command.forEach(word -> add(text, "word", word));
        return text.toString();
    }

    private static void add(StringBuilder text, String kind, String value) {
        if (value.indexOf(0) >= 0) {
            throw new IllegalArgumentException(kind + ": contains NUL (expected: text)");
        }
        text.append(kind).append(' ').append(value).append('\0');
    }
}
