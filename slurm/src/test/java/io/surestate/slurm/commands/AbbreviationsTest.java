package io.surestate.slurm.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.slurm.batch.SbatchOptions;
import io.surestate.slurm.options.OptionSyntax;
import io.surestate.slurm.options.SacctOption;
import io.surestate.slurm.options.SacctmgrOption;
import io.surestate.slurm.options.ScancelOption;
import io.surestate.slurm.options.ScontrolOption;
import io.surestate.slurm.options.SdiagOption;
import io.surestate.slurm.options.SeffOption;
import io.surestate.slurm.options.SinfoOption;
import io.surestate.slurm.options.SqueueOption;
import io.surestate.slurm.options.SreportOption;
import io.surestate.slurm.options.SshareOption;
import io.surestate.slurm.options.SstatOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A new option must not make an abbreviation ambiguous that scripts may use. {@code Option.abbreviated} prevents that. */
class AbbreviationsTest {
    private static final Map<String, OptionSyntax> COMMANDS = Map.ofEntries(
            Map.entry("sbatch", SbatchOptions.SBATCH),
            Map.entry("salloc", SbatchOptions.SALLOC),
            Map.entry("srun", SbatchOptions.SRUN),
            Map.entry("sacct", SacctOption.SYNTAX),
            Map.entry("sacctmgr", SacctmgrOption.SYNTAX),
            Map.entry("scancel", ScancelOption.SYNTAX),
            Map.entry("scontrol", ScontrolOption.SYNTAX),
            Map.entry("sdiag", SdiagOption.SYNTAX),
            Map.entry("seff", SeffOption.SYNTAX),
            Map.entry("sinfo", SinfoOption.SYNTAX),
            Map.entry("squeue", SqueueOption.SYNTAX),
            Map.entry("sreport", SreportOption.SYNTAX),
            Map.entry("sshare", SshareOption.SYNTAX),
            Map.entry("sstat", SstatOption.SYNTAX));

    static Stream<String> commands() {
        return COMMANDS.keySet().stream().sorted();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyListedAbbreviationNamesItsOption(String command) throws IOException {
        OptionSyntax syntax = COMMANDS.get(command);
        List<String> listed = new ArrayList<>();
        for (String entry : entries(command)) {
            String name = "--" + entry.replaceAll("[\\[\\]]", "");
            listed.add(name);
            for (int length = 2 + entry.indexOf('['); length < name.length(); length++) {
                String typed = name.substring(0, length);
                if (!syntax.longNames().contains(typed) && !typed.equals("--help")) {
                    assertThat(syntax.parse(List.of(typed, "1")).given())
                            .as(typed)
                            .isEqualTo(syntax.parse(List.of(name, "1")).given());
                }
            }
        }
        assertThat(listed).as("the options in abbreviations.txt").containsAll(syntax.longNames());
    }

    private static List<String> entries(String command) throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/abbreviations.txt")).stream()
                .filter(line -> line.startsWith(command + " "))
                .flatMap(line -> Stream.of(line.split(" ", -1)).skip(1))
                .toList();
    }
}
