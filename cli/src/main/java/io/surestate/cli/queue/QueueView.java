package io.surestate.cli.queue;

import io.surestate.api.Quotas;
import io.surestate.api.Words;
import io.surestate.api.v1.GetQueueResponse;
import io.surestate.api.v1.QueueEntry;
import io.surestate.api.v1.ResourceUsage;
import io.surestate.api.v1.Tenant;
import io.surestate.api.v1.TenantStatus;
import io.surestate.command.output.Ages;
import io.surestate.command.output.Sizes;
import io.surestate.command.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongFunction;

/** Formats the usage of tenants and the next jobs. */
final class QueueView {
    private QueueView() {}

    static String show(GetQueueResponse queue, Ages ages) {
        List<String> parts = new ArrayList<>();
        if (queue.getTenantsCount() > 0) {
            parts.add(shares(queue.getTenantsList()));
        }
        if (queue.getTenantsList().stream().anyMatch(status -> status.getResourcesCount() > 0)) {
            parts.add(usage(queue.getTenantsList()));
        }
        if (queue.getTenantsList().stream().anyMatch(status -> status.getUsersCount() > 0)) {
            parts.add(users(queue.getTenantsList()));
        }
        int more = queue.getPendingJobs() - queue.getJobsCount();
        if (queue.getJobsCount() > 0) {
            parts.add(jobs(queue.getJobsList(), ages) + andMore(more));
        } else if (more > 0) {
            parts.add("Queued: " + Words.counted(more, "job") + "\n");
        } else if (queue.getPendingRegionJobs() + queue.getPendingNominatedJobs() == 0) {
            parts.add("No job is queued.\n");
        }
        if (queue.getPendingNominatedJobs() > 0) {
            parts.add(unqueued("Nominated", queue.getPendingNominatedJobs(), queue.getNominatedJobsList()));
        }
        if (queue.getPendingRegionJobs() > 0) {
            parts.add(unqueued(
                    "Waiting for or in other regions", queue.getPendingRegionJobs(), queue.getRegionJobsList()));
        }
        if (queue.getForecastAgeMillis() > 0) {
            parts.add("As of " + ExplanationView.ago(queue.getForecastAgeMillis())
                    + "; newer jobs come last. Use --complete for the present order.\n");
        }
        return String.join("\n", parts);
    }

    private static String andMore(int more) {
        return more == 0 ? "" : "and " + more + " more\n";
    }

    private static String unqueued(String kind, int count, List<QueueEntry> jobs) {
        String heading = kind + ": " + Words.counted(count, "job") + "\n";
        Table table = new Table("JOB", "TENANT", "PRIORITY", "LIMIT", "WAITS FOR");
        for (QueueEntry job : jobs) {
            table.row(
                    job.getName(),
                    job.getTenant(),
                    job.getPriority(),
                    job.getTimeLimitMillis() == 0 ? "" : Ages.length(job.getTimeLimitMillis()),
                    job.getReason());
        }
        return jobs.isEmpty() ? heading : heading + table + andMore(count - jobs.size());
    }

    private static String shares(List<TenantStatus> tenants) {
        Table table = new Table("TENANT", "PARENT", "WEIGHT", "SHARE", "TARGET SHARE", "QUEUED JOBS");
        for (TenantStatus status : tenants) {
            Tenant tenant = status.getTenant();
            table.row(
                    tenant.getName(),
                    tenant.getParent(),
                    tenant.getWeight(),
                    percent(status.getSharePpm()),
                    percent(status.getFairSharePpm()),
                    status.getPendingJobs());
        }
        return table.toString();
    }

    private static String users(List<TenantStatus> tenants) {
        Table table = new Table("TENANT", "USER", "SHARE", "TARGET SHARE", "QUEUED JOBS");
        for (TenantStatus status : tenants) {
            status.getUsersList()
                    .forEach(user -> table.row(
                            status.getTenant().getName(),
                            user.getName(),
                            percent(user.getSharePpm()),
                            percent(user.getFairSharePpm()),
                            user.getPendingJobs()));
        }
        return table.toString();
    }

    static String usage(List<TenantStatus> tenants) {
        Table table = new Table("TENANT", "RESOURCE", "USED", "GUARANTEED", "MAX", "BORROWED", "REQUESTED", "OWED");
        for (TenantStatus status : tenants) {
            for (ResourceUsage usage : status.getResourcesList()) {
                LongFunction<String> unlessZero = amount -> amount == 0 ? "" : amount(usage, amount);
                table.row(
                        status.getTenant().getName(),
                        usage.getResource(),
                        amount(usage, usage.getUsed()),
                        unlessZero.apply(usage.getGuaranteed()),
                        usage.hasMax() ? amount(usage, usage.getMax()) : "",
                        unlessZero.apply(usage.getBorrowed()),
                        unlessZero.apply(usage.getPending()),
                        unlessZero.apply(usage.getOwed()));
            }
        }
        return table.toString();
    }

    private static String amount(ResourceUsage usage, long amount) {
        return usage.getResource().equals(Quotas.MEMORY)
                ? Sizes.about(amount)
                : Quotas.format(usage.getResource(), amount);
    }

    private static String jobs(List<QueueEntry> jobs, Ages ages) {
        Table table =
                new Table("POSITION", "JOB", "TENANT", "PRIORITY", "LIMIT", "PREDICTED", "EXPECTED START", "WAITS FOR");
        for (QueueEntry job : jobs) {
            table.row(
                    job.getPosition(),
                    job.getName(),
                    job.getTenant(),
                    job.getPriority(),
                    job.getTimeLimitMillis() == 0 ? "" : Ages.length(job.getTimeLimitMillis()),
                    job.getPredictedRunMillis() == 0 ? "" : Ages.length(job.getPredictedRunMillis()),
                    ExplanationView.start(job.getStartBasis(), job.getExpectedStartMillis(), ages),
                    job.getReason());
        }
        return table.toString();
    }

    static String percent(int ppm) {
        return String.format(Locale.ROOT, "%.1f%%", ppm / 10_000.0);
    }
}
