package io.surestate.cli.ledger;

import io.surestate.api.LabelSelector;
import io.surestate.api.v1.Label;
import java.util.List;
import java.util.function.BiPredicate;
import picocli.CommandLine.Option;

/** Holds the options that select holds and allocations. A server before 0.8.0 ignores them, so they are applied here too. */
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

    /** Returns the test of a principal and its labels. */
    BiPredicate<String, List<Label>> test() {
        LabelSelector selector = LabelSelector.of(conditions);
        return (principal, labels) -> (owner.isEmpty() || owner.equals(principal)) && selector.matchesLabels(labels);
    }
}
