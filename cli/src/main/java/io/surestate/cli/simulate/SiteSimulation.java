package io.surestate.cli.simulate;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.api.v1.ConfigResource;
import io.surestate.cli.resource.ResourceFiles;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.input.HardwareFile;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.manifest.hardware.HardwareFormat;
import io.surestate.manifest.hardware.HardwareSource;
import io.surestate.manifest.hardware.ImportedNodes;
import io.surestate.manifest.hardware.SlurmIncludes;
import io.surestate.scheduler.queue.Backfill;
import io.surestate.scheduler.queue.QueueOrder;
import io.surestate.sim.site.Comparison;
import io.surestate.sim.site.Recording;
import io.surestate.sim.site.ReplayedJob;
import io.surestate.sim.site.SacctTrace;
import io.surestate.sim.site.Site;
import io.surestate.sim.site.SiteReplay;
import io.surestate.sim.trace.TraceBounds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Replays the output of sacct under imported rules, and prints the result beside what Slurm recorded. */
final class SiteSimulation {

    private SiteSimulation() {}

    /**
     * Holds what the command line asks for.
     *
     * @param rules are files and directories, as for ssctl apply
     * @param policies has at most one name, and so has {@code backfills}
     */
    record Request(
            TraceFile trace, TraceFile slurmConf, List<String> rules, List<String> policies, List<String> backfills) {}

    static void run(CliContext context, Printer printer, Request request) {
        if (request.policies().size() > 1 || request.backfills().size() > 1) {
            throw CliException.usage("--policy, --backfill: several (expected: one of each with sacct:)");
        }
        QueueOrder order = EnumOption.of(
                "--policy",
                request.policies().stream().findFirst().orElse(QueueOrder.AREA_LEARNED.label()),
                QueueOrder.values(),
                QueueOrder::label);
        Backfill backfill = EnumOption.of("--backfill", request.backfills().get(0), Backfill.values(), Backfill::label);
        HardwareSource conf = new HardwareFile(request.slurmConf().file().toString(), HardwareFormat.SLURM, "", "")
                .source(context.in());
        List<ConfigResource> objects = request.rules().isEmpty()
                ? List.of()
                : ResourceFiles.read(request.rules(), context.caller(), context.in(), "");
        Path file = request.trace().file();
        SacctTrace recorded = TraceErrors.of(file, () -> SacctTrace.read(file, TraceBounds.ordinary()));
        Site site = new Site(ImportedNodes.of(conf), objects, List.of(), allocatesMemory(conf));
        List<Comparison> lines;
        SiteNotes notes;
        try (ProgressLine progress = ProgressLine.on(context, recorded.jobs().size(), "jobs")) {
            SiteReplay replay = new SiteReplay(site, order, backfill, progress::step);
            Recording recording = recorded.recording(replay.nodes(), site.hasMemory());
            double unexplained = recorded.unexplainedShare(recording, replay.nodes(), site.hasMemory());
            List<ReplayedJob> jobs = replay.play(recording);
            lines = Comparison.of(recording, jobs, replay.nodes());
            notes = new SiteNotes(site, recorded, recording, jobs, lines.get(0), unexplained);
        }
        boolean comparable = notes.isComparable();
        printer.many(
                "comparisons",
                lines.stream()
                        .map(line -> new Resource(title(line), (writer, json) -> fields(line, comparable, json)))
                        .toList(),
                () -> table(lines, comparable) + ReplayText.notes(notes.all()));
    }

    private static boolean allocatesMemory(HardwareSource conf) {
        return SlurmIncludes.expand(conf).stream()
                .map(line -> line.values().getOrDefault("selecttypeparameters", ""))
                .filter(value -> !value.isEmpty())
                .allMatch(value -> value.toLowerCase(Locale.ROOT).contains("memory"));
    }

    private static String title(Comparison line) {
        return (line.kind() + " " + line.name()).strip();
    }

    private static Table table(List<Comparison> lines, boolean comparable) {
        Table table = new Table("JOBS OF", "JOBS", "NOT RUN", "MEAN WAIT", "95% WAIT", "CPUS USED", "GPUS USED");
        for (Comparison line : lines) {
            table.row(
                    title(line),
                    line.jobs(),
                    line.notRun(),
                    both(line, comparable, figures -> ReplayText.time(figures.meanWait())),
                    both(line, comparable, figures -> ReplayText.time(figures.p95Wait())),
                    both(line, comparable, figures -> ReplayText.percent(figures.cpuUtilization())),
                    both(line, comparable, figures -> ReplayText.percent(figures.gpuUtilization())));
        }
        return table;
    }

    private static String both(Comparison line, boolean comparable, Function<Comparison.Figures, String> text) {
        return line.jobs() == line.notRun()
                ? "-"
                : text.apply(line.recorded()) + " / " + (comparable ? text.apply(line.replayed()) : "?");
    }

    private static void fields(Comparison line, boolean comparable, JsonGenerator json) throws IOException {
        json.writeStringField("kind", line.kind());
        json.writeStringField("name", line.name());
        json.writeNumberField("jobs", line.jobs());
        json.writeNumberField("notRun", line.notRun());
        json.writeBooleanField("comparable", comparable);
        figures("slurm", line.recorded(), json);
        figures("surestate", line.replayed(), json);
    }

    static void figures(String key, Comparison.Figures figures, JsonGenerator json) throws IOException {
        json.writeObjectFieldStart(key);
        json.writeNumberField("meanWaitSeconds", figures.meanWait());
        json.writeNumberField("p95WaitSeconds", figures.p95Wait());
        json.writeNumberField("cpuUtilization", figures.cpuUtilization());
        json.writeNumberField("gpuUtilization", figures.gpuUtilization());
        json.writeEndObject();
    }
}
