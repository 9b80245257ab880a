package io.surestate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.ConfigResources;
import io.surestate.command.CliContext;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class CommandTreeTest {
    private static CommandLine tree() {
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        return new Ssctl(new CliContext(
                        new ByteArrayInputStream(new byte[0]),
                        nowhere,
                        nowhere,
                        Map.of(),
                        Path.of("/nonexistent"),
                        InstantSource.system(),
                        length -> {},
                        Thread::new,
                        false,
                        () -> false,
                        new Random(1)))
                .whole();
    }

    private static List<CommandLine> leaves(CommandLine command) {
        List<CommandLine> leaves = new ArrayList<>();
        if (command.getSubcommands().isEmpty()) {
            leaves.add(command);
        }
        command.getSubcommands().values().stream()
                .filter(sub -> !sub.getCommandSpec().usageMessage().hidden())
                .forEach(sub -> leaves.addAll(leaves(sub)));
        return leaves;
    }

    @Test
    void hasEveryCommand() {
        assertThat(leaves(tree()).stream().map(leaf -> leaf.getCommandSpec().qualifiedName()))
                .contains(
                        "ssctl job submit",
                        "ssctl job run",
                        "ssctl job list",
                        "ssctl job get",
                        "ssctl job wait",
                        "ssctl job cancel",
                        "ssctl job logs",
                        "ssctl job events",
                        "ssctl watch",
                        "ssctl node fence",
                        "ssctl alloc release",
                        "ssctl hold list",
                        "ssctl hold renew",
                        "ssctl hold confirm",
                        "ssctl hold release",
                        "ssctl plan commit",
                        "ssctl plan hold",
                        "ssctl ledger history",
                        "ssctl request get",
                        "ssctl cluster status",
                        "ssctl cluster freeze",
                        "ssctl cluster unfreeze",
                        "ssctl cluster level",
                        "ssctl cluster history",
                        "ssctl node list",
                        "ssctl node get",
                        "ssctl node top",
                        "ssctl topology show",
                        "ssctl topology import",
                        "ssctl node register",
                        "ssctl node remove",
                        "ssctl alloc list",
                        "ssctl server list",
                        "ssctl status",
                        "ssctl export",
                        "ssctl version",
                        "ssctl completion",
                        "ssctl dev",
                        "ssctl quickstart",
                        "ssctl simulate");
    }

    @Test
    void showsAnExampleInTheHelpOfEachCommand() {
        for (CommandLine leaf : leaves(tree())) {
            assertThat(leaf.getUsageMessage())
                    .contains("Example")
                    .contains("  " + leaf.getCommandSpec().qualifiedName())
                    .contains("--help", "--server");
        }
    }

    @Test
    void helpsWithoutACluster() {
        CommandRun run = CommandRun.of(Map.of(), "", "job", "list", "--help");

        assertThat(run.code()).isZero();
        assertThat(run.out()).contains("ssctl job list", "--all");
        assertThat(CommandRun.of(Map.of(), "", "help", "job", "list")).isEqualTo(run);
    }

    @Test
    void takesGlobalOptionsBeforeAndAfterTheCommand() {
        try (FakeCluster cluster = new FakeCluster()) {
            assertThat(CommandRun.of(Map.of(), "", "--server", cluster.address(), "job", "list", "-o", "name")
                            .out())
                    .isEqualTo("count-up\n");
            assertThat(CommandRun.of(Map.of(), "", "job", "list", "-o", "name", "--server", cluster.address())
                            .out())
                    .isEqualTo("count-up\n");
        }
    }

    @Test
    void completesInThreeShells() {
        assertThat(CommandRun.of(Map.of(), "", "completion", "bash").out()).contains("quickstart", "bashcompinit");
        assertThat(CommandRun.of(Map.of(), "", "completion", "zsh").out()).contains("quickstart", "bashcompinit");
        assertThat(CommandRun.of(Map.of(), "", "completion", "fish").out())
                .contains("complete -c ssctl -n 'not __fish_seen_subcommand_from job ")
                .contains("-n '__fish_seen_subcommand_from job; and __fish_seen_subcommand_from list' -l phase -r");
    }

    @Test
    void theFirstScreenNamesEachCommandOnce() {
        String help = CommandRun.of(Map.of(), "", "--help").out();
        List<String> named = Pattern.compile("(?m)^  ([a-z]+)  |^[A-Z][a-z ]+: ([a-z, ]+)$")
                .matcher(help.substring(0, help.indexOf("Options of every command")))
                .results()
                .flatMap(line ->
                        Stream.of(line.group(line.group(1) == null ? 2 : 1).split(", ")))
                .toList();

        assertThat(named).containsExactlyInAnyOrderElementsOf(((ParentCommand) tree().getCommand()).names());
    }

    @ParameterizedTest
    @CsvSource({
        "get jobs, job list",
        "get Jobs --all -o json, job list --all -o json",
        "--tenant vision get -o name job, --tenant vision job list -o name",
        "get job -o yaml count-up, job get count-up -o yaml",
        "get job/count-up, job get count-up",
        "get jobs --help, job list --help",
        "get nodes, node list",
        "get servers, server list",
        "get allocations, alloc list",
        "get holds, hold list",
        "get requests --help, request get --help",
        "delete job count-up --reason late, job cancel count-up --reason late",
        "delete node --help, node remove --help"
    })
    void getAndDeleteWorkForEveryNoun(String typed, String own) {
        try (FakeCluster cluster = new FakeCluster()) {
            CommandRun run = CommandRun.of(cluster, typed.split(" "));

            assertThat(run.code()).as(run.err()).isZero();
            assertThat(run).isEqualTo(CommandRun.of(cluster, own.split(" ")));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get tenant jobs",
                "delete -f jobs",
                "job get nodes",
                "job run -- get jobs",
                "delete request x",
                "get"
            })
    void otherCommandLinesAreNotRewritten(String typed) {
        List<String> words = List.of(typed.split(" "));

        assertThat(Nouns.rewrite(words, (command, option) -> option.equals("-f")))
                .isEqualTo(words);
    }

    @Test
    void aResourceKindIsNeverRewritten() {
        for (String kind : ConfigResources.kinds()) {
            for (List<String> words : List.of(List.of("get", kind), List.of("delete", kind + "s", "x"))) {
                assertThat(Nouns.rewrite(words, (command, option) -> false)).isEqualTo(words);
            }
        }
    }
}
