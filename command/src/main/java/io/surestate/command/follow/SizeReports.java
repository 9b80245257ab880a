package io.surestate.command.follow;

import io.surestate.api.TaskSizes;
import io.surestate.api.Words;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.GetJobSizesRequest;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.SizeReport;
import io.surestate.api.v1.SizesGrpc;
import io.surestate.api.v1.TaskSize;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Sizes;
import io.surestate.command.output.Table;
import io.surestate.manifest.Quantity;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Reads and formats what a job requested, used and should request. */
public final class SizeReports {
    /** At most this many groups are shown. Further ones appear only in JSON. */
    private static final int SHOWN_MAX = 8;

    private SizeReports() {}

    /** Adds the use of running tasks from the reply, which the server's report lacks. */
    public static List<SizeReport> of(Session session, GetJobResponse reply) {
        return of(session, reply.getJob()).stream()
                .map(report -> TaskSizes.used(report.getGroup(), reply.getTasksList())
                        .map(used -> report.toBuilder().setUsed(used).build())
                        .orElse(report))
                .filter(SizeReports::informs)
                .toList();
    }

    /**
     * Returns the job's reports, or none if the leader does not answer. A job without a uid is the result of a dry run.
     */
    public static List<SizeReport> of(Session session, Job job) {
        GetJobSizesRequest.Builder request = GetJobSizesRequest.newBuilder().setTenant(job.getTenant());
        try {
            return session.call(
                            SizesGrpc.getGetJobSizesMethod(),
                            (job.getUid().isEmpty() ? request.setDraft(job) : request.setJob(job.getUid())).build())
                    .getSizesList();
        } catch (SurestateException unknown) {
            return List.of();
        }
    }

    private static boolean informs(SizeReport report) {
        return report.hasUsed()
                || report.getThrottledMilli() > 0
                || report.hasRecommended()
                || !report.getGranted().equals(report.getRequested());
    }

    /** Returns a table after an empty line, or nothing if there is only the request to show. */
    public static String show(List<SizeReport> reports) {
        Table table = new Table("PER TASK", "REQUESTED", "GRANTED", "USED", "RECOMMENDED");
        List<SizeReport> shown =
                reports.stream().filter(SizeReports::informs).limit(SHOWN_MAX).toList();
        for (SizeReport report : shown) {
            String group = reports.size() > 1 ? report.getGroup() + " " : "";
            row(table, group + "memory", report, TaskSize::getMemoryBytes, Sizes::about);
            row(table, group + "cpu", report, TaskSize::getCpuMillicores, Quantity::formatMilli);
            if (report.getRequested().getShareMilli() > 0) {
                row(table, group + "device share", report, TaskSize::getShareMilli, Quantity::formatMilli);
            }
        }
        int samples = shown.stream().mapToInt(SizeReport::getSamples).max().orElse(0);
        return shown.isEmpty()
                ? ""
                : "\n" + table
                        + (samples == 0 ? "" : "  (from " + Words.counted(samples, "finished job") + " of its kind)\n")
                        + throttling(shown);
    }

    private static String throttling(List<SizeReport> reports) {
        return reports.stream()
                .filter(report -> report.getThrottledMilli() > 0)
                .map(report -> (reports.size() > 1 ? "Group " + report.getGroup() : "The job") + " was throttled for "
                        + report.getThrottledMilli() / 10 + " % of its run time by its CPU limit of "
                        + Quantity.formatMilli(report.getGranted().getCpuMillicores()) + "; request more CPU.\n")
                .collect(Collectors.joining());
    }

    private static void row(
            Table table, String name, SizeReport report, ToLongFunction<TaskSize> amount, LongFunction<String> format) {
        Function<TaskSize, String> cell =
                size -> amount.applyAsLong(size) == 0 ? "" : format.apply(amount.applyAsLong(size));
        table.row(
                name,
                cell.apply(report.getRequested()),
                cell.apply(report.getGranted()),
                cell.apply(report.getUsed()),
                cell.apply(report.getRecommended()));
    }
}
