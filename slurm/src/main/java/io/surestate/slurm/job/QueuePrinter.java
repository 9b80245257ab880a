package io.surestate.slurm.job;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.JobPhase;
import io.surestate.command.job.JobLookup;
import io.surestate.command.output.Verbatim;
import io.surestate.slurm.format.Columns;
import io.surestate.slurm.format.RowFormat;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Prints the lines of squeue in their default order, which is by the code of their state. Only pending jobs are many, so those are
 * printed as their pages arrive. The lines that sort before them come from a list of their own, and all others wait for the end.
 * Every job of the main list is printed once, whatever happens to it between the two lists. Single use.
 */
public final class QueuePrinter {
    private static final String PENDING = SlurmState.PENDING.code;

    private static final List<JobPhase> PHASES = Stream.of(JobPhase.values())
            .filter(phase -> phase != JobPhase.UNRECOGNIZED && phase != JobPhase.JOB_PHASE_UNSPECIFIED)
            .toList();

    private final JobLookup jobs;
    private final Function<List<Job>, List<JobRecord>> rows;
    private final RowFormat<JobRecord> format;
    private final PrintStream out;
    private final NavigableMap<String, List<Line>> held = new TreeMap<>();
    private final Set<String> printedFirst = new HashSet<>();

    private record Line(String id, String text) {}

    /** Creates a table whose lines the function selects from each page. */
    public QueuePrinter(
            JobLookup jobs, Function<List<Job>, List<JobRecord>> rows, RowFormat<JobRecord> format, PrintStream out) {
        this.jobs = jobs;
        this.rows = rows;
        this.format = format;
        this.out = out;
    }

    /** Prints the jobs that pass a filter. */
    public void print(JobFilter.Builder filter, boolean finishedToo, boolean header) {
        Iterator<List<Job>> pages = jobs.pages(filter, finishedToo, false);
        hold(pages.next(), held);
        format.print(List.of(), header, out);
        List<JobPhase> phases = filter.getPhasesCount() == 0 ? PHASES : filter.getPhasesList();
        boolean streams = pages.hasNext() && phases.contains(JobPhase.JOB_PHASE_PENDING);
        if (streams) {
            printBeforePending(filter.clone().clearPhases().addAllPhases(withoutPending(phases)), finishedToo);
        }
        while (pages.hasNext()) {
            if (streams) {
                print(held.subMap(PENDING, true, PENDING, true));
            }
            hold(pages.next(), held);
        }
        print(held);
    }

    /** Prints pending jobs: the few with these uids by their expected starts, and then the others as their pages arrive. */
    public void printByStart(
            JobFilter.Builder filter, Set<String> expected, Columns<JobRecord> columns, boolean header) {
        List<Job> first =
                expected.isEmpty() ? List.of() : jobs.list(filter.clone().addAllUids(expected), false);
        format.print(columns.sort(rows.apply(first), List.of("S")), header, out);
        jobs.pages(filter, false, false).forEachRemaining(page -> {
            hold(page.stream().filter(job -> !expected.contains(job.getUid())).toList(), held);
            print(held);
        });
    }

    private static List<JobPhase> withoutPending(List<JobPhase> phases) {
        return phases.stream()
                .filter(phase -> phase != JobPhase.JOB_PHASE_PENDING)
                .toList();
    }

    private void printBeforePending(JobFilter.Builder filter, boolean finishedToo) {
        NavigableMap<String, List<Line>> early = new TreeMap<>();
        jobs.pages(filter, finishedToo, false).forEachRemaining(page -> {
            hold(page, early);
            early.tailMap(PENDING).clear();
        });
        List<Line> lines = early.values().stream().flatMap(List::stream).toList();
        print(early);
        lines.forEach(line -> printedFirst.add(line.id()));
    }

    private void hold(List<Job> page, Map<String, List<Line>> lines) {
        for (JobRecord row : rows.apply(page)) {
            lines.computeIfAbsent(row.shownState().code, first -> new ArrayList<>())
                    .add(new Line(row.job().getUid() + row.index(), format.line(row)));
        }
        jobs.forget();
    }

    private void print(Map<String, List<Line>> lines) {
        StringBuilder text = new StringBuilder();
        for (List<Line> state : lines.values()) {
            for (Line line : state) {
                if (printedFirst.isEmpty() || !printedFirst.contains(line.id())) {
                    text.append(line.text()).append('\n');
                }
            }
        }
        Verbatim.print(out, text.toString());
        lines.clear();
    }
}
