package io.surestate.cli.usage;

import io.surestate.api.NameLists;
import io.surestate.api.Words;
import io.surestate.api.v1.AccountingGrpc;
import io.surestate.api.v1.ListUsageRequest;
import io.surestate.api.v1.ListUsageResponse;
import io.surestate.api.v1.ListUsageSumsRequest;
import io.surestate.api.v1.ListUsageSumsResponse;
import io.surestate.api.v1.UsageDimension;
import io.surestate.command.PosixZone;
import io.surestate.command.connect.Session;
import io.surestate.command.job.UsageSums;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Fills totals from the cluster's sums, or from its jobs if those are asked for . Single use. */
final class UsageReader {
    private final Session session;
    private final PeriodOptions.Period period;
    private final UsageKeys keys;
    private final UsageTotals totals;
    private final List<String> notes = new ArrayList<>();
    private boolean incomplete;

    UsageReader(Session session, PeriodOptions.Period period, UsageKeys keys, UsageTotals totals) {
        this.keys = keys;
        this.session = session;
        this.period = period;
        this.totals = totals;
    }

    void read(boolean subtenants) {
        if (keys.needJobs()) {
            readJobs();
        } else {
            readSums(subtenants, false);
        }
    }

    void readLeases(boolean subtenants) {
        readSums(subtenants, true);
    }

    boolean isIncomplete() {
        return incomplete;
    }

    /** Returns what the totals may lack, in sentences. */
    List<String> notes() {
        return List.copyOf(notes);
    }

    private void readSums(boolean subtenants, boolean leases) {
        ListUsageSumsRequest.Builder request = ListUsageSumsRequest.newBuilder()
                .setTenant(session.tenant())
                .setStartMillis(period.startMillis())
                .setEndMillis(period.endsNow() ? 0 : period.endMillis())
                .setTimeZone(PosixZone.portableName(period.zone(), Instant.ofEpochMilli(period.endMillis())))
                .setSubtenants(subtenants)
                .setLeases(leases);
        keys.columns()
                .forEach(key ->
                        request.addBy(UsageDimension.valueOf("USAGE_DIMENSION_" + key.toUpperCase(Locale.ROOT))));
        ListUsageSumsResponse sums = UsageSums.read(session, request);
        sums.getSumsList().forEach(totals::add);
        if (sums.getHasPeers() && !leases) {
            visitJobs(page -> {});
        }
        incomplete = period.startMillis() < sums.getCompleteFromMillis() || sums.getApproximate();
        notes.addAll(UsageSums.caveats(sums, period.startMillis(), period.zone()));
    }

    private void readJobs() {
        visitJobs(page -> {
            page.getJobsList().forEach(totals::add);
            incomplete |= page.getIncomplete();
        });
        if (incomplete) {
            notes.add("History limits may have removed jobs of this period; see ssctl cluster history.");
        }
    }

    /** It also notes the jobs that peer regions account for. */
    private void visitJobs(Consumer<ListUsageResponse> visitor) {
        ListUsageRequest.Builder request = ListUsageRequest.newBuilder()
                .setTenant(session.tenant())
                .setStartMillis(period.startMillis())
                .setEndMillis(period.endMillis())
                .addAllLabels(keys.labels());
        Map<String, List<String>> elsewhere = new TreeMap<>();
        for (ListUsageResponse reply : session.pages(
                AccountingGrpc.getListUsageMethod(),
                page -> request.setPage(page).build(),
                ListUsageResponse::getPage)) {
            visitor.accept(reply);
            session.forgetReplies();
            reply.getRemoteJobsList()
                    .forEach(job -> elsewhere
                            .computeIfAbsent(job.getRegion(), first -> new ArrayList<>())
                            .add(job.getName()));
        }
        elsewhere.forEach(
                (region, jobs) -> notes.add("Region " + region + " accounts for " + Words.counted(jobs.size(), "job")
                        + " sent there (" + NameLists.of(jobs) + "); see ssctl --region " + region + " usage."));
    }
}
