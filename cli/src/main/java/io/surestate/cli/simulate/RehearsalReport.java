package io.surestate.cli.simulate;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.api.Words;
import io.surestate.api.v1.ResourceDiff;
import io.surestate.command.output.Table;
import io.surestate.manifest.dialect.ManifestWriter;
import io.surestate.sim.site.Comparison;
import io.surestate.sim.site.Recording;
import io.surestate.sim.site.Rehearsal;
import io.surestate.sim.site.ReplayedJob;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints what a change would have done to the jobs of a period. */
record RehearsalReport(Recording recording, Rehearsal rehearsal, List<String> caveats, List<ResourceDiff> diffs) {

    private static final int JOBS_SHOWN_MAX = 10;

    /** A start takes about so long on a cluster, and no time in a replay. */
    private static final double NEGLIGIBLE_SECONDS = 1;

    private static final double TRUSTED_ERROR = 0.1;

    String text() {
        Table table = new Table(
                "JOBS OF", "JOBS", "MEAN WAIT", "NOISE", "95% WAIT", "CPUS USED", "GPUS USED", "REFUSED", "PREEMPTED");
        for (Rehearsal.Effect effect : rehearsal.effects()) {
            table.row(
                    title(effect),
                    effect.today().jobs(),
                    both(effect, figures -> ReplayText.time(figures.meanWait())),
                    rehearsal.runs() == 1 ? "?" : ReplayText.time(effect.noise()),
                    both(effect, figures -> ReplayText.time(figures.p95Wait())),
                    both(effect, figures -> ReplayText.percent(figures.cpuUtilization())),
                    both(effect, figures -> ReplayText.percent(figures.gpuUtilization())),
                    effect.refused(),
                    effect.preempted());
        }
        List<String> notes = new ArrayList<>(
                List.of("each pair is the present / the proposed rules, each over the jobs that it runs", error()));
        if (rehearsal.runs() > 1) {
            notes.add("the figures are the means of " + rehearsal.runs()
                    + " runs; a mean wait that changes by less than its NOISE may do so by chance");
        }
        notes.add("the period is from " + second(recording.fromMillis()) + " to " + second(recording.toMillis()));
        notes.addAll(caveats);
        ReplayText.problems(rehearsal.notRunToday().stream())
                .forEach(problem -> notes.add("also under the present rules, " + problem));
        return (diffs.isEmpty() ? "" : "\n")
                + table
                + ReplayText.notes(notes)
                + loser().map(RehearsalReport::loss).orElse("")
                + list("Refused", rehearsal.refused())
                + list("Preempted", rehearsal.preempted())
                + list("Timed out", rehearsal.timedOut());
    }

    private static Instant second(long millis) {
        return Instant.ofEpochMilli(millis).truncatedTo(ChronoUnit.SECONDS);
    }

    private static String loss(Rehearsal.Effect effect) {
        return "Loses most: " + title(effect)
                + (effect.refused() > 0
                        ? ", with " + Words.counted(effect.refused(), "job") + " refused\n"
                        : ", whose mean wait grows by " + ReplayText.time(effect.loss()) + "\n");
    }

    private String error() {
        Comparison all = rehearsal.effects().get(0).today();
        if (all.notRun() == all.jobs()) {
            return "the present rules run none of the recorded jobs, so the replay's error is unknown";
        }
        double recorded = all.recorded().meanWait();
        double error = rehearsal.errorSeconds();
        String note = "the recorded mean wait is " + ReplayText.time(recorded)
                + ", and the replay of the present rules is off by ";
        if (Math.abs(error) < NEGLIGIBLE_SECONDS && Math.abs(error) > TRUSTED_ERROR * recorded) {
            return note + "less than a second";
        }
        String share =
                recorded == 0 ? ReplayText.time(error) : String.format(Locale.ROOT, "%+.1f%%", 100 * error / recorded);
        return note + share + (Math.abs(error) > TRUSTED_ERROR * recorded ? ", so trust only larger changes" : "");
    }

    /** Returns the tenant that has the most jobs refused, or else the one whose mean wait grows most beyond the noise. */
    private Optional<Rehearsal.Effect> loser() {
        return rehearsal.effects().stream()
                .filter(effect -> kind(effect).equals("tenant")
                        && (effect.refused() > 0 || effect.loss() >= Math.max(NEGLIGIBLE_SECONDS, effect.noise())))
                .max(Comparator.comparingLong(Rehearsal.Effect::refused).thenComparingDouble(Rehearsal.Effect::loss));
    }

    private static String list(String heading, List<ReplayedJob> jobs) {
        return jobs.isEmpty()
                ? ""
                : heading + ": " + Words.counted(jobs.size(), "job")
                        + (jobs.size() > JOBS_SHOWN_MAX ? ", all of which -o json lists" : "")
                        + jobs.stream()
                                .limit(JOBS_SHOWN_MAX)
                                .map(job -> ("  " + job.recorded().id() + "  " + job.problem()).stripTrailing())
                                .collect(Collectors.joining("\n", "\n", "\n"));
    }

    private static String kind(Rehearsal.Effect effect) {
        return switch (effect.today().kind()) {
            case "account" -> "tenant";
            case "all" -> "all";
            default -> "class";
        };
    }

    private static String title(Rehearsal.Effect effect) {
        return (kind(effect) + " " + effect.today().name()).strip();
    }

    private static String both(Rehearsal.Effect effect, Function<Comparison.Figures, String> text) {
        return Stream.of(effect.today(), effect.proposed())
                .map(line -> line.jobs() == line.notRun() ? "-" : text.apply(line.replayed()))
                .collect(Collectors.joining(" / "));
    }

    void fields(ManifestWriter writer, JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("diffs");
        for (ResourceDiff diff : diffs) {
            writer.write(diff, json);
        }
        json.writeEndArray();
        json.writeNumberField("runs", rehearsal.runs());
        json.writeNumberField("errorSeconds", rehearsal.errorSeconds());
        json.writeStringField(
                "losesMost", loser().map(effect -> effect.today().name()).orElse(""));
        json.writeArrayFieldStart("caveats");
        for (String caveat : caveats) {
            json.writeString(caveat);
        }
        json.writeEndArray();
        json.writeArrayFieldStart("effects");
        for (Rehearsal.Effect effect : rehearsal.effects()) {
            json.writeStartObject();
            json.writeStringField("kind", kind(effect));
            json.writeStringField("name", effect.today().name());
            json.writeNumberField("jobs", effect.today().jobs());
            json.writeNumberField("noiseSeconds", effect.noise());
            json.writeNumberField("refused", effect.refused());
            json.writeNumberField("preempted", effect.preempted());
            SiteSimulation.figures("recorded", effect.today().recorded(), json);
            SiteSimulation.figures("present", effect.today().replayed(), json);
            SiteSimulation.figures("proposed", effect.proposed().replayed(), json);
            json.writeEndObject();
        }
        json.writeEndArray();
        jobs("refused", rehearsal.refused(), json);
        jobs("preempted", rehearsal.preempted(), json);
        jobs("timedOut", rehearsal.timedOut(), json);
    }

    private static void jobs(String key, List<ReplayedJob> jobs, JsonGenerator json) throws IOException {
        json.writeArrayFieldStart(key);
        for (ReplayedJob job : jobs) {
            json.writeStartObject();
            json.writeStringField("job", job.recorded().id());
            json.writeStringField("reason", job.problem());
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
