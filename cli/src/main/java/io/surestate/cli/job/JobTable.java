package io.surestate.cli.job;

import io.surestate.api.Roles;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobStatus;
import io.surestate.api.v1.TaskGroup;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Table;
import io.surestate.command.output.TypeText;
import java.util.ArrayList;
import java.util.List;

/** Renders a list of jobs page by page. Not thread-safe. */
final class JobTable {
    private static final String DEFAULT_TENANT = "default";

    private Columns columns = new Columns(false, false);
    private Table table = heading(columns);
    private boolean begun;

    /** The columns that are shown only where they say something. */
    private record Columns(boolean tenant, boolean owner) {
        Columns with(List<JobRow> jobs) {
            return new Columns(
                    tenant
                            || jobs.stream()
                                    .anyMatch(row -> !row.job().getTenant().equals(DEFAULT_TENANT)),
                    owner
                            || jobs.stream()
                                    .map(row -> row.job().getPrincipal())
                                    .anyMatch(name -> !name.isEmpty() && !name.equals(Roles.ANONYMOUS)));
        }
    }

    /** The heading comes with the first page, and again with one that needs another column. */
    String page(List<JobRow> jobs, Ages ages) {
        Columns needed = columns.with(jobs);
        String gap = "";
        if (!needed.equals(columns)) {
            columns = needed;
            table = heading(needed);
            gap = begun ? "\n" : "";
        }
        begun = true;
        jobs.forEach(row -> table.row(cells(row, ages)));
        return gap + table.drain();
    }

    /** One more row, in the columns so far. */
    String line(JobRow row, Ages ages) {
        return table.line(cells(row, ages));
    }

    private static Table heading(Columns columns) {
        List<String> headings =
                new ArrayList<>(List.of("NAME", "PHASE", "TYPE", "TASKS", "ATTEMPT", "CHECKPOINT", "AGE"));
        if (columns.owner()) {
            headings.add(1, "OWNER");
        }
        if (columns.tenant()) {
            headings.add(0, "TENANT");
        }
        return new Table(headings.toArray(String[]::new));
    }

    private Object[] cells(JobRow row, Ages ages) {
        Job job = row.job();
        JobStatus status = job.getStatus();
        int tasks = job.getSpec().getGroupsList().stream()
                .mapToInt(TaskGroup::getCount)
                .sum();
        List<Object> cells = new ArrayList<>(List.of(
                job.getName(),
                row.phase(),
                TypeText.name(job.getSpec()),
                status.hasArray() ? "array " + SchedulingView.progress(job) : tasks,
                status.getAttempt(),
                status.hasCheckpoint() ? status.getCheckpoint().getStep() : "",
                ages.since(job.getCreatedMillis())));
        if (columns.owner()) {
            cells.add(1, job.getPrincipal());
        }
        if (columns.tenant()) {
            cells.add(0, job.getTenant());
        }
        return cells.toArray();
    }
}
