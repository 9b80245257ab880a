package io.surestate.cli.ledger;

import java.util.List;
import picocli.CommandLine.Option;

/** Holds the options that select holds and allocations. */
final class LeaseFilter {
    @Option(names = "--owner", paramLabel = "PRINCIPAL", description = "Only those of this principal.")
    private String owner = "";

    @Option(
            names = {"-l", "--selector"},
            split = ",",
            paramLabel = "CONDITION",
            description = "Only those whose own labels match: KEY, !KEY, KEY=VALUE or KEY!=VALUE.")
    private List<String> conditions = List.of();

    String owner() {
        return owner;
    }

    List<String> conditions() {
        return conditions;
    }
}
