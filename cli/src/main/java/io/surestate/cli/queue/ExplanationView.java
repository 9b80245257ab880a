package io.surestate.cli.queue;

import io.surestate.api.Words;
import io.surestate.api.v1.ConstraintEffect;
import io.surestate.api.v1.ExplainJobResponse;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.StartBasis;
import io.surestate.api.v1.WaitCode;
import io.surestate.cli.region.RoutingText;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Table;
import io.surestate.command.output.TypeText;

/** Formats the explanation of a job. */
public final class ExplanationView {
    private ExplanationView() {}

    public static String show(ExplainJobResponse reply, Ages ages) {
        JobExplanation why = reply.getExplanation();
        boolean waits = !why.getBindingConstraint().isEmpty();
        long start = why.getExpectedStartMillis();
        Table head = new Table()
                .row("Job:", reply.getName())
                .pair("Type:", reply.hasClassification() ? TypeText.explained(reply.getClassification()) : "")
                .row("Waits for:", RoutingText.reason(reply))
                .pair(
                        "Binding constraint:",
                        why.getBindingConstraint()
                                + (why.getDetail() == WaitCode.WAIT_CODE_FRAGMENTATION ? " (fragmentation)" : ""))
                .pair(
                        "To start now:",
                        waits && why.getSuggestion().isEmpty() ? "no single change was found" : why.getSuggestion())
                .pair("Queue position:", why.getPosition() == 0 ? "" : why.getPosition())
                .pair(
                        "Predicted run time:",
                        why.getPredictedRunMillis() == 0 ? "" : Ages.length(why.getPredictedRunMillis()))
                .pair(
                        "Expected start:",
                        waits || start != 0
                                ? start(why.getStartBasis(), start, ages)
                                        + (waits && start != 0 ? " (" + Ages.moment(start) + " UTC)" : "")
                                : "");
        why.getWaitsForList().stream()
                .filter(what -> !why.getReason().endsWith(what))
                .forEach(what -> head.row("Starts after:", what));
        head.pair("Queue as of:", why.getForecastAgeMillis() == 0 ? "" : ago(why.getForecastAgeMillis()));
        return head + (why.getConstraintsCount() == 0 ? "" : "\n" + constraints(why)) + RoutingText.offers(reply);
    }

    private static String constraints(JobExplanation why) {
        Table table = new Table("CONSTRAINT", "GROUP", "NEEDS", "EXCLUDES");
        for (ConstraintEffect effect : why.getConstraintsList()) {
            table.row(
                    effect.getConstraint(),
                    effect.getGroup(),
                    effect.getDetail(),
                    effect.getExcludedNodes() + " of " + Words.counted(why.getNodes(), "node"));
        }
        return table.toString();
    }

    /** Rounds the age of a forecast up to whole seconds. */
    static String ago(long millis) {
        return Ages.length((millis + 999) / 1_000 * 1_000) + " ago";
    }

    static String start(StartBasis basis, long millis, Ages ages) {
        String length = Ages.length(millis - ages.nowMillis());
        return switch (basis) {
            case START_BASIS_NOW -> "now";
            case START_BASIS_SIMULATED -> "in " + length;
            case START_BASIS_EXTRAPOLATED -> "in roughly " + length;
            case START_BASIS_EARLIEST -> "in " + length + " or later";
            case START_BASIS_UNSPECIFIED, UNRECOGNIZED -> "unknown";
        };
    }
}
