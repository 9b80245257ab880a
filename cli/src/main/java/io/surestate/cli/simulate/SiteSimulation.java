package io.surestate.cli.simulate;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.api.Words;
import io.surestate.api.v1.ConfigResource;
import io.surestate.cli.resource.ResourceFiles;
import io.surestate.command.CliContext;
import io.surestate.command.input.HardwareFile;
import io.surestate.command.output.Printer;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import io.surestate.manifest.hardware.HardwareFormat;
import io.surestate.manifest.hardware.HardwareSource;
import io.surestate.manifest.hardware.SlurmIncludes;
import io.surestate.sim.site.Comparison;
import io.surestate.sim.site.ReplayedJob;
import io.surestate.sim.site.SacctTrace;
import io.surestate.sim.site.SiteReplay;
import io.surestate.sim.trace.TraceBounds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Replays the output of sacct under imported rules, and prints the result beside what Slurm recorded. */
final class SiteSimulation {
    private static final int PROBLEMS_SHOWN_MAX = 5;

    private SiteSimulation() {}

    /** @param rules files and directories, as for ssctl apply */
    static void run(CliContext context, Printer printer, TraceFile trace, TraceFile slurmConf, List<String> rules) {
        HardwareSource conf =
                new HardwareFile(slurmConf.file().toString(), HardwareFormat.SLURM, "", "").source(context.in());
        List<ConfigResource> objects = rules.isEmpty() ? List.of() : ResourceFiles.read(rules, context.in(), "");
        SacctTrace recorded = TraceErrors.of(trace.file(), () -> SacctTrace.read(trace.file(), TraceBounds.ordinary()));
        List<ReplayedJob> jobs;
        List<Comparison> lines;
        try (ProgressLine progress = ProgressLine.on(context, recorded.jobs().size(), "jobs")) {
            SiteReplay replay = new SiteReplay(
                    HardwareFormat.SLURM.read(conf).nodes(), objects, allocatesMemory(conf), progress::step);
            jobs = replay.play(recorded.jobs());
            lines = Comparison.of(jobs, replay.nodes());
        }
        printer.many(
                "comparisons",
                lines.stream()
                        .map(line -> new Resource(title(line), (writer, json) -> fields(line, json)))
                        .toList(),
                () -> table(lines) + notes(recorded, jobs, rules.isEmpty()));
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

    private static Table table(List<Comparison> lines) {
        Table table = new Table("JOBS OF", "JOBS", "NOT RUN", "MEAN WAIT", "95% WAIT", "CPUS USED", "GPUS USED");
        for (Comparison line : lines) {
            table.row(
                    title(line),
                    line.jobs(),
                    line.notRun(),
                    both(line, figures -> time(figures.meanWait())),
                    both(line, figures -> time(figures.p95Wait())),
                    both(line, figures -> percent(figures.cpuUtilization())),
                    both(line, figures -> percent(figures.gpuUtilization())));
        }
        return table;
    }

    private static String both(Comparison line, Function<Comparison.Figures, String> text) {
        return line.jobs() == line.notRun() ? "-" : text.apply(line.recorded()) + " / " + text.apply(line.replayed());
    }

    private static String time(double seconds) {
        if (seconds >= 3_600) {
            return String.format(Locale.ROOT, "%.1fh", seconds / 3_600);
        }
        return seconds >= 60 ? Math.round(seconds / 60) + "m" : Math.round(seconds) + "s";
    }

    private static String percent(double share) {
        return String.format(Locale.ROOT, "%.1f%%", 100 * share);
    }

    private static String notes(SacctTrace recorded, List<ReplayedJob> jobs, boolean withoutRules) {
        List<String> notes = new ArrayList<>(List.of(
                "each pair is Slurm / Surestate, over the jobs that ran in both",
                "the replay has no failed nodes, reservations, features or GPU types, which favours it"));
        if (withoutRules) {
            notes.add("without --rules, every job may use every node, and nothing is limited");
        }
        if (recorded.neverStarted() > 0) {
            notes.add("left out: " + Words.counted(recorded.neverStarted(), "job") + " that Slurm never started");
        }
        jobs.stream()
                .filter(job -> !job.problem().isEmpty())
                .collect(Collectors.groupingBy(ReplayedJob::problem, TreeMap::new, Collectors.counting()))
                .entrySet()
                .stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(PROBLEMS_SHOWN_MAX)
                .forEach(problem ->
                        notes.add(Words.counted(problem.getValue(), "job") + " not run: " + problem.getKey()));
        return notes.stream()
                .map(note -> "  (" + note.replaceAll("\\p{Cc}", "?") + ")\n")
                .collect(Collectors.joining());
    }

    private static void fields(Comparison line, JsonGenerator json) throws IOException {
        json.writeStringField("kind", line.kind());
        json.writeStringField("name", line.name());
        json.writeNumberField("jobs", line.jobs());
        json.writeNumberField("notRun", line.notRun());
        figures("slurm", line.recorded(), json);
        figures("surestate", line.replayed(), json);
    }

    private static void figures(String key, Comparison.Figures figures, JsonGenerator json) throws IOException {
        json.writeObjectFieldStart(key);
        json.writeNumberField("meanWaitSeconds", figures.meanWait());
        json.writeNumberField("p95WaitSeconds", figures.p95Wait());
        json.writeNumberField("cpuUtilization", figures.cpuUtilization());
        json.writeNumberField("gpuUtilization", figures.gpuUtilization());
        json.writeEndObject();
    }
}
