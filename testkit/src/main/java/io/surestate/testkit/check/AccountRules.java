package io.surestate.testkit.check;

import io.surestate.api.JobFilters;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobFilter;
import io.surestate.api.v1.ListUsageResponse;
import io.surestate.api.v1.ListUsageSumsRequest;
import io.surestate.api.v1.UsageDimension;
import io.surestate.server.api.Visibility;
import io.surestate.server.subsystem.losses.LossReport;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.server.subsystem.sums.SumsQuery;
import io.surestate.server.subsystem.usage.UsageReport;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.history.Order;
import io.surestate.statemachine.search.JobSearch;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * For random periods, states and users, the jobs that {@code sacct} and the export get, the usage of each job, the sums behind
 * {@code ssctl usage}, {@code sreport} and {@code sshare}, and the losses agree with the {@link AccountModel}. Not thread-safe.
 */
public final class AccountRules {
    private static final int PAGE_SIZE = 7;
    private static final double HOURS_TOLERANCE = 1e-9;

    private final AccountModel model = new AccountModel();

    private record Window(long start, long end, long now) {}

    public void add(AppliedEntry entry) {
        model.add(entry);
    }

    /** Asks about one period, which depends on the view's revision, and returns what is wrong. The view must be of the newest entry. */
    public Optional<String> check(StateView view, TelemetryCache telemetry) {
        long now = model.nowMillis();
        List<Job> jobs = List.copyOf(model.jobs());
        if (jobs.isEmpty()) {
            return Optional.empty();
        }
        Random random = new Random(view.revision());
        long[] ends = random.ints(2, 0, jobs.size())
                .mapToObj(jobs::get)
                .mapToLong(job -> Math.max(
                        job.getCreatedMillis(),
                        random.nextBoolean() ? 0 : job.getStatus().getFinishedMillis()))
                .map(time -> Math.min(now, time + (random.nextBoolean() ? 0 : random.nextInt(10_000))))
                .sorted()
                .toArray();
        Window window = new Window(random.nextInt(4) == 0 ? 1 : ends[0], random.nextInt(4) == 0 ? now : ends[1], now);
        Job some = jobs.get(random.nextInt(jobs.size()));
        return jobs(view, window, some, random)
                .or(() -> hours(view, telemetry, window, some.getTenant()))
                .map(problem -> "in " + window + " at revision " + view.revision() + ", " + problem);
    }

    /** After a step back of the wall clock, a period may have happened twice, and only the totals of all time are defined. */
    private Optional<String> hours(StateView view, TelemetryCache telemetry, Window window, String tenant) {
        return model.hasSteppedBack()
                ? Optional.empty()
                : sums(view, telemetry, window)
                        .or(() -> usage(view, telemetry, window))
                        .or(() -> losses(view, window, tenant));
    }

    private Optional<String> jobs(StateView view, Window window, Job some, Random random) {
        JobFilter.Builder filter =
                JobFilter.newBuilder().setStartMillis(window.start()).setEndMillis(window.end());
        Stream<Job> expected = model.jobs().stream()
                .filter(job -> job.getCreatedMillis() <= window.end())
                .filter(job -> job.getStatus().getFinishedMillis() == 0
                        || job.getStatus().getFinishedMillis() >= window.start());
        if (random.nextBoolean()) {
            filter.addPhases(some.getStatus().getPhase());
            expected = expected.filter(
                    job -> job.getStatus().getPhase() == some.getStatus().getPhase());
        }
        if (random.nextBoolean()) {
            filter.addOwners(JobFilters.owner(some));
            expected = expected.filter(job -> JobFilters.owner(job).equals(JobFilters.owner(some)));
        }
        List<String> found = new ArrayList<>();
        JobSearch search = new JobSearch(view, filter.build(), List.of(), JobSearch.Scope.ALL, Order.OLDEST_FIRST, "");
        while (!search.hasEnded()) {
            search.step().map(Job::getUid).ifPresent(found::add);
        }
        List<String> uids = expected.map(Job::getUid).toList();
        return found.equals(uids)
                ? Optional.empty()
                : Optional.of("the jobs of " + filter + " are " + found + " and not " + uids);
    }

    private Optional<String> sums(StateView view, TelemetryCache telemetry, Window window) {
        ListUsageSumsRequest request = ListUsageSumsRequest.newBuilder()
                .setStartMillis(window.start())
                .setEndMillis(window.end())
                .addBy(UsageDimension.USAGE_DIMENSION_TENANT)
                .addBy(UsageDimension.USAGE_DIMENSION_USER)
                .build();
        Map<String, Double> reported = new TreeMap<>();
        new SumsQuery(request, ZoneOffset.UTC, "", Visibility.ALL)
                .answer(view, window.now(), telemetry)
                .getSumsList()
                .forEach(sum -> reported.put(
                        sum.getKey().getTenant() + "/" + sum.getKey().getUser(),
                        (double) sum.getAmounts().getCpuMillisHeld()));
        return differs("sums", reported, window, job -> job.getTenant() + "/" + JobFilters.owner(job));
    }

    private Optional<String> usage(StateView view, TelemetryCache telemetry, Window window) {
        Map<String, Double> reported = new TreeMap<>();
        String token = "";
        do {
            ListUsageResponse page = new UsageReport(view, telemetry, window.now(), window.start(), window.end())
                    .page("", token, PAGE_SIZE);
            page.getJobsList()
                    .forEach(job -> reported.merge(job.getUid(), 1_000 * job.getCpuSecondsHeld(), Double::sum));
            token = page.getPage().getNextPageToken();
        } while (!token.isEmpty());
        return differs("usage of the jobs", reported, window, Job::getUid);
    }

    /** Compares the time for which cores were held. Each allocation may be rounded by a millisecond at either end. */
    private Optional<String> differs(
            String what, Map<String, Double> reported, Window window, Function<Job, String> key) {
        Map<String, Double> rest = new TreeMap<>(reported);
        List<AccountModel.Held> all = model.held(window.now());
        for (AccountModel.Held held : all) {
            double cores = held.allocation().getClaim().getCoresList().stream()
                            .mapToLong(CoreShare::getMilli)
                            .sum()
                    / 1_000.0;
            rest.merge(key.apply(held.job()), -cores * held.millisIn(window.start(), window.end()), Double::sum);
        }
        rest.values().removeIf(millis -> Math.abs(millis) <= 2 * all.size());
        return rest.isEmpty()
                ? Optional.empty()
                : Optional.of("the " + what + " exceed the model by " + rest + " ms of cores");
    }

    /** A nominated allocation counts only where nobody else holds its devices, and no device counts after it has vanished. */
    private Optional<String> losses(StateView view, Window window, String tenant) {
        double reported = new LossReport(view, window.now(), window.start(), window.end(), uid -> 0)
                .statement(tenant, 1)
                .getCapacityDeviceHours();
        double least = model.deviceHours(
                tenant,
                window.start(),
                window.end(),
                held -> held.getState() != AllocationState.ALLOCATION_STATE_NOMINATED
                        && !model.hasLostDevices(held.getNode()));
        double most = model.deviceHours(tenant, window.start(), window.end(), held -> true);
        return reported > least - HOURS_TOLERANCE && reported < most + HOURS_TOLERANCE
                ? Optional.empty()
                : Optional.of("the losses of " + tenant + " add up to " + reported + " device-hours, and the model has "
                        + least + " to " + most);
    }

    /** Returns how the sums of all time differ. Each allocation must be in them once, whatever has crashed meanwhile. */
    public Optional<String> checkTotals(StateView view, TelemetryCache telemetry) {
        long later = model.held(0).stream()
                        .mapToLong(AccountModel.Held::toMillis)
                        .max()
                        .orElse(0)
                + Duration.ofDays(1).toMillis();
        return sums(view, telemetry, new Window(0, later, later + 1));
    }
}
