package io.surestate.command.job;

import io.surestate.api.v1.AccountingGrpc;
import io.surestate.api.v1.GetJobResponse;
import io.surestate.api.v1.ListLiveUsageRequest;
import io.surestate.api.v1.ListLiveUsageResponse;
import io.surestate.api.v1.LiveJobUsage;
import io.surestate.api.v1.LiveTaskUsage;
import io.surestate.api.v1.LiveUsage;
import io.surestate.api.v1.TaskState;
import io.surestate.api.v1.TaskUsage;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Sizes;
import io.surestate.command.output.Table;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads and formats what running jobs use. */
public final class LiveUsages {
    private static final int MILLI_DIGITS = 3;
    private static final double MILLI = 1_000;

    private LiveUsages() {}

    public static List<LiveJobUsage> list(Session session, ListLiveUsageRequest.Builder request) {
        List<LiveJobUsage> jobs = new ArrayList<>();
        session.pages(
                        AccountingGrpc.getListLiveUsageMethod(),
                        page -> request.setPage(page).build(),
                        ListLiveUsageResponse::getPage)
                .forEach(page -> jobs.addAll(page.getJobsList()));
        return jobs;
    }

    /** Returns what the job uses now, or empty if no task runs, or the leader does not answer. */
    public static Optional<LiveJobUsage> of(Session session, GetJobResponse reply) {
        if (reply.getTasksList().stream().noneMatch(task -> task.getState() == TaskState.TASK_STATE_RUNNING)) {
            return Optional.empty();
        }
        ListLiveUsageRequest request = ListLiveUsageRequest.newBuilder()
                .setTenant(reply.getJob().getTenant())
                .setJob(reply.getJob().getUid())
                .build();
        try {
            return session.call(AccountingGrpc.getListLiveUsageMethod(), request).getJobsList().stream()
                    .findFirst();
        } catch (SurestateException unknown) {
            return Optional.empty();
        }
    }

    /** Gives each running task its totals so far. */
    public static GetJobResponse withTotals(GetJobResponse reply, LiveJobUsage live) {
        Map<String, TaskUsage> totals = new HashMap<>();
        live.getTasksList().stream()
                .filter(LiveTaskUsage::hasUsage)
                .map(LiveTaskUsage::getUsage)
                .forEach(usage -> totals.put(usage.getAllocationId(), usage.getTotal()));
        GetJobResponse.Builder merged = reply.toBuilder();
        merged.getTasksBuilderList().stream()
                .filter(task -> !task.hasUsage())
                .forEach(task ->
                        Optional.ofNullable(totals.get(task.getAllocationId())).ifPresent(task::setUsage));
        return merged.build();
    }

    public static String jobs(List<LiveJobUsage> jobs) {
        Table table = table("TENANT", "NAME");
        jobs.forEach(job ->
                row(table, job.getTenant(), job.getName(), job.getDevicesMilli(), job.hasUsage(), job.getUsage()));
        return table
                + jobs.stream()
                        .filter(job -> !job.getWarning().isEmpty())
                        .map(job -> "Warning for " + job.getName() + ": " + job.getWarning() + "\n")
                        .collect(Collectors.joining());
    }

    public static String tasks(LiveJobUsage job) {
        Table table = table("TASK", "NODE");
        job.getTasksList()
                .forEach(task -> row(
                        table,
                        task.getGroup() + "/" + task.getIndex(),
                        task.getNode(),
                        task.getDevicesMilli(),
                        task.hasUsage(),
                        task.getUsage()));
        return table.toString();
    }

    private static Table table(String first, String second) {
        return new Table(first, second, "CPU", "MEMORY", "DEVICES", "DEVICE-USE", "IDLE");
    }

    private static void row(
            Table table, String first, String second, long devicesMilli, boolean measured, LiveUsage usage) {
        table.row(
                first,
                second,
                measured ? String.format(Locale.ROOT, "%.2f", usage.getCpuMillicores() / MILLI) : "",
                measured ? Sizes.about(usage.getMemoryBytes()) : "",
                BigDecimal.valueOf(devicesMilli, MILLI_DIGITS)
                        .stripTrailingZeros()
                        .toPlainString(),
                usage.hasDeviceUseMilli() ? usage.getDeviceUseMilli() / 10 + "%" : "",
                idle(usage));
    }

    public static String idle(LiveUsage usage) {
        return usage.getIdleMillis() == 0 ? "" : Ages.length(usage.getIdleMillis());
    }
}
