package io.surestate.cli.simulate;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.api.Words;
import io.surestate.api.v1.TaskRef;
import io.surestate.command.output.OutputFormat;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.sim.whatif.JobOutcome;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Prints the predicted outcome of each job. */
final class OutcomeTable {
    private static final int NODES_SHOWN = 8;

    private OutcomeTable() {}

    /** @param revision the snapshot's revision */
    static void print(PrintStream out, OutputFormat format, List<JobOutcome> outcomes, long revision) {
        new Printer(out, format)
                .many(
                        "jobs",
                        outcomes.stream()
                                .map(outcome ->
                                        new Resource(outcome.name(), (writer, json) -> fields(outcome, revision, json)))
                                .toList(),
                        () -> table(outcomes, revision));
    }

    private static void fields(JobOutcome outcome, long revision, JsonGenerator json) throws IOException {
        json.writeStringField("name", outcome.name());
        json.writeStringField("tenant", outcome.tenant());
        json.writeNumberField("revision", revision);
        json.writeNumberField("tasks", outcome.tasks());
        json.writeArrayFieldStart("lost");
        for (JobOutcome.Lost lost : outcome.lost()) {
            json.writeStartObject();
            json.writeStringField("task", label(lost.task()));
            json.writeStringField("node", lost.node());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeStringField("then", then(outcome));
        json.writeBooleanField("placed", outcome.placed());
        json.writeArrayFieldStart("places");
        for (JobOutcome.NodeTasks place : outcome.places()) {
            json.writeStartObject();
            json.writeStringField("node", place.node());
            json.writeNumberField("tasks", place.tasks());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeStringField("reason", outcome.reason());
    }

    private static String then(JobOutcome outcome) {
        return outcome.then().name().toLowerCase(Locale.ROOT);
    }

    private static String label(TaskRef task) {
        return task.getGroup() + "/" + task.getIndex();
    }

    private static String table(List<JobOutcome> outcomes, long revision) {
        String note = "  (a copy of the cluster at revision " + revision + "; nothing was changed)\n";
        if (outcomes.isEmpty()) {
            return "No job would lose a task.\n" + note;
        }
        Table table = new Table("JOB", "TASKS", "LOST", "THEN", "WHERE, OR WHY NOT");
        for (JobOutcome outcome : outcomes) {
            table.row(
                    outcome.name(),
                    outcome.tasks(),
                    outcome.lost().isEmpty() ? "" : outcome.lost().size(),
                    then(outcome),
                    outcome.placed() ? places(outcome.places()) : outcome.reason());
        }
        return table + note;
    }

    private static String places(List<JobOutcome.NodeTasks> places) {
        String shown = places.stream()
                .limit(NODES_SHOWN)
                .map(place -> place.node() + " x " + place.tasks())
                .collect(Collectors.joining(", "));
        return places.size() <= NODES_SHOWN
                ? shown
                : shown + ", and " + Words.counted(places.size() - NODES_SHOWN, "node") + " more";
    }
}
