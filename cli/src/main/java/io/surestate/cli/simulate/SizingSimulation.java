package io.surestate.cli.simulate;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.api.Names;
import io.surestate.api.Words;
import io.surestate.command.CliException;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.sim.sizing.NextflowTrace;
import io.surestate.sim.sizing.SizingReplay;
import io.surestate.sim.trace.TraceBounds;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/** Compares ways of sizing memory on a workflow's trace. */
final class SizingSimulation {
    private SizingSimulation() {}

    /** @param named empty = all policies */
    static void run(Printer printer, TraceFile file, List<String> named, List<Long> seeds) {
        for (String policy : named) {
            if (!SizingReplay.POLICIES.contains(policy)) {
                throw CliException.usage(Names.message("--policy", policy, String.join(", ", SizingReplay.POLICIES)));
            }
        }
        NextflowTrace trace =
                TraceErrors.of(file.file(), () -> NextflowTrace.read(file.file(), TraceBounds.ordinary()));
        double requests = SizingReplay.run(trace, SizingReplay.REQUESTS, seeds).wasteGibibyteHours();
        List<SizingReplay.Result> results = (named.isEmpty() ? SizingReplay.POLICIES : named)
                .stream()
                        .distinct()
                        .map(policy -> SizingReplay.run(trace, policy, seeds))
                        .toList();
        printer.many(
                "policies",
                results.stream()
                        .map(result -> new Resource(result.policy(), (writer, json) -> fields(result, json)))
                        .toList(),
                () -> table(results, requests) + "  (" + results.get(0).tasks() + " scored tasks of "
                        + Words.counted(trace.processes().size(), "kind") + ", mean of "
                        + Words.counted(seeds.size(), "random order") + "; " + Words.counted(trace.skipped(), "row")
                        + " skipped: not measured, or of a process with fewer than " + NextflowTrace.TASKS_MIN + ")\n");
    }

    private static void fields(SizingReplay.Result result, JsonGenerator json) throws IOException {
        json.writeStringField("name", result.policy());
        json.writeNumberField("tasks", result.tasks());
        json.writeNumberField("wasteGibibyteHours", result.wasteGibibyteHours());
        json.writeNumberField("retried", result.retried());
        json.writeNumberField("retriedMax", result.retriedMax());
    }

    private static Table table(List<SizingReplay.Result> results, double requests) {
        Table table = new Table("POLICY", "WASTE (GiB h)", "OF REQUESTS", "RETRIED", "WORST KIND");
        results.forEach(result -> table.row(
                result.policy(),
                String.format(Locale.ROOT, "%.1f", result.wasteGibibyteHours()),
                requests == 0 ? "" : percent(result.wasteGibibyteHours() / requests),
                percent(result.retried()),
                percent(result.retriedMax())));
        return table;
    }

    private static String percent(double share) {
        return String.format(Locale.ROOT, "%.1f%%", 100 * share);
    }
}
