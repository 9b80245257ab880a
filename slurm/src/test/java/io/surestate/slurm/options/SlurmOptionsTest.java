package io.surestate.slurm.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SlurmOptionsTest {
    @Test
    void throwsForAnOptionThatTheCommandDoesNotDeclare() {
        SlurmOptions srun = JobOption.syntax(CommandName.SRUN).parse(List.of("--wait=5"));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> srun.has(JobOption.ARRAY))
                .withMessage("SRUN does not declare the option array");
        assertThatIllegalArgumentException().isThrownBy(() -> srun.get(JobOption.WAIT));
        assertThatIllegalArgumentException().isThrownBy(() -> srun.list(SqueueOption.PARTITION));
        assertThatIllegalArgumentException().isThrownBy(() -> srun.refuse(SharedOption.USER, "none"));
        assertThatIllegalArgumentException().isThrownBy(() -> srun.put(JobOption.WRAP, "true"));
        assertThatIllegalArgumentException().isThrownBy(() -> srun.remove(JobOption.WRAP));
    }

    @Test
    void sharedCodeFindsTheOptionOfEachCommand() {
        assertThat(SqueueOption.SYNTAX.parse(List.of("-pgpu")).get(SharedOption.PARTITION))
                .contains("gpu");
        assertThat(SacctOption.SYNTAX.parse(List.of("-rgpu")).get(SharedOption.PARTITION.ifDeclared()))
                .contains("gpu");
        assertThat(ScontrolOption.SYNTAX.parse(List.of()).get(SharedOption.PARTITION.ifDeclared()))
                .isEmpty();
    }

    @Test
    void oneDeclarationGivesTheParserTheVariableAndTheHelp() {
        OptionTable table = new OptionTable(CommandName.SINFO);
        Option width =
                table.value("line-width", "w").variable(VariableScope.COMMAND).inHelp();
        table.flag("wide").excludes(width);
        OptionSyntax syntax = table.syntax(CommandName.SINFO);

        assertThat(syntax.mainOptions()).containsExactly("-w");
        assertThat(List.of("--", "-w9", "--line=8", "--wide"))
                .map(word -> {
                    SlurmOptions options = syntax.parse(List.of(word));
                    options.addDefaults(Map.of("SINFO_LINE_WIDTH", "7"), VariableScope.COMMAND);
                    return options.get(width).orElse("none");
                })
                .containsExactly("7", "9", "8", "none");
    }

    @Test
    void refusesTwoOptionsWithOneLetter() {
        OptionTable table = new OptionTable(CommandName.SINFO);
        table.value("width", "w");
        table.flag("wide", "w");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> table.syntax(CommandName.SINFO))
                .withMessage("SINFO declares -w twice");
    }
}
