package io.surestate.slurm.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.slurm.batch.SbatchOptions;
import io.surestate.slurm.options.OptionSyntax;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A new option must not make an abbreviation ambiguous that scripts may use. {@link OptionSyntax#keeping} prevents that. */
class AbbreviationsTest {
    private static final Map<String, OptionSyntax> COMMANDS = Map.ofEntries(
            Map.entry("sbatch", SbatchOptions.SBATCH),
            Map.entry("salloc", SbatchOptions.SALLOC),
            Map.entry("srun", SbatchOptions.SRUN),
            Map.entry("sacct", Sacct.SYNTAX),
            Map.entry("sacctmgr", Sacctmgr.SYNTAX),
            Map.entry("scancel", Scancel.SYNTAX),
            Map.entry("scontrol", Scontrol.SYNTAX),
            Map.entry("sdiag", Sdiag.SYNTAX),
            Map.entry("seff", Seff.SYNTAX),
            Map.entry("sinfo", Sinfo.SYNTAX),
            Map.entry("squeue", Squeue.SYNTAX),
            Map.entry("sreport", Sreport.SYNTAX),
            Map.entry("sshare", Sshare.SYNTAX),
            Map.entry("sstat", Sstat.SYNTAX));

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
                    assertThat(syntax.parse(List.of(typed, "1")).names())
                            .as(typed)
                            .isEqualTo(syntax.parse(List.of(name, "1")).names());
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
