package io.surestate.command.input;

import io.surestate.api.LabelSelector;
import io.surestate.command.CliException;
import java.util.List;
import picocli.CommandLine.Option;

/** Declares the option that filters jobs by label. */
public final class SelectorOption {
    @Option(
            names = {"-l", "--selector"},
            split = ",",
            paramLabel = "CONDITION",
            description = "Only jobs whose labels match: KEY, !KEY, KEY=VALUE or KEY!=VALUE.")
    private List<String> conditions = List.of();

    public List<String> conditions() {
        LabelSelector.problem("--selector", conditions).ifPresent(problem -> {
            throw CliException.usage(problem);
        });
        return conditions;
    }
}
