package io.surestate.server.subsystem.sums;

import io.surestate.api.Names;
import io.surestate.api.v1.ListUsageSumsRequest;
import io.surestate.api.v1.ListUsageSumsResponse;
import io.surestate.api.v1.UsageDimension;
import io.surestate.api.v1.UsageKey;
import io.surestate.scheduler.tenant.TenantTree;
import io.surestate.server.api.Authorizer;
import io.surestate.server.api.Problems;
import io.surestate.server.api.Visibility;
import io.surestate.server.subsystem.node.telemetry.TelemetryCache;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.resource.ResourceKinds;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Holds a ListUsageSums request that has been validated.
 *
 * @param ownTenant is the only tenant whose usage the caller may see, or empty
 */
public record SumsQuery(ListUsageSumsRequest request, ZoneId zone, String ownTenant, Visibility visibility) {
    private static final int PAGE_SIZE_MAX = 10_000;
    private static final int DAYS_OR_HOURS_MAX = 1_000;
    private static final Map<UsageDimension, ChronoUnit> UNITS = Map.of(
            UsageDimension.USAGE_DIMENSION_MONTH,
            ChronoUnit.MONTHS,
            UsageDimension.USAGE_DIMENSION_DAY,
            ChronoUnit.DAYS,
            UsageDimension.USAGE_DIMENSION_HOUR,
            ChronoUnit.HOURS);

    /** Validates the request of the current caller. */
    public static SumsQuery admit(ListUsageSumsRequest request) {
        String tenant = Authorizer.queueFilter(request.getTenant());
        Problems.range("endMillis", request.getEndMillis(), 0, Long.MAX_VALUE);
        Problems.range(
                "startMillis",
                request.getStartMillis(),
                0,
                request.getEndMillis() == 0 ? Long.MAX_VALUE : request.getEndMillis());
        Problems.range("page.size", request.getPage().getSize(), 0, PAGE_SIZE_MAX);
        if (request.getByList().contains(UsageDimension.UNRECOGNIZED)
                || request.getByList().contains(UsageDimension.USAGE_DIMENSION_UNSPECIFIED)) {
            throw Problems.invalid("by: unknown (expected: TENANT, USER, CLASS, MODEL, MONTH, DAY or HOUR)");
        }
        if (units(request).size() > 1) {
            throw Problems.invalid("by: several periods (expected: one of MONTH, DAY and HOUR)");
        }
        return new SumsQuery(
                request.toBuilder().setTenant(tenant).build(),
                zone(request.getTimeZone()),
                Authorizer.queueFilter(""),
                Visibility.current());
    }

    private static List<ChronoUnit> units(ListUsageSumsRequest request) {
        return request.getByList().stream()
                .distinct()
                .filter(UNITS::containsKey)
                .map(UNITS::get)
                .toList();
    }

    private static ZoneId zone(String name) {
        try {
            return name.isEmpty() ? ZoneOffset.UTC : ZoneId.of(name);
        } catch (DateTimeException unknown) {
            throw Problems.invalid(Names.message("timeZone", name, "a time zone such as Europe/Berlin"));
        }
    }

    /** Reads the answer. It may throw {@link StoredSums.OutdatedViewException}. */
    public ListUsageSumsResponse.Builder answer(StateView view, long nowMillis, TelemetryCache telemetry) {
        UsageGroups groups =
                new UsageGroups(request, new TenantTree(view.state().policy().tenants()), this::isVisible);
        int size = request.getPage().getSize() == 0
                ? PAGE_SIZE_MAX
                : request.getPage().getSize();
        return new SumsReport(view, nowMillis, telemetry, groups)
                .page(periods(nowMillis), size)
                .setLeases(request.getLeases())
                .setRestricted(!ownTenant.isEmpty() || !visibility.showsAllTenants() || !visibility.showsAllOwners())
                .setHasPeers(!ResourceKinds.REGION.in(view.state()).isEmpty());
    }

    private boolean isVisible(String tenant, String user) {
        return (ownTenant.isEmpty() || ownTenant.equals(tenant)) && visibility.showsJob(tenant, user);
    }

    private List<ReportPeriod> periods(long nowMillis) {
        long start = request.getStartMillis();
        long end = request.getEndMillis() == 0 ? nowMillis : Math.min(nowMillis, request.getEndMillis());
        if (start >= end) {
            return List.of();
        }
        if (units(request).isEmpty()) {
            return List.of(new ReportPeriod(start, end, UsageKey.getDefaultInstance()));
        }
        ChronoUnit unit = units(request).getFirst();
        if (unit != ChronoUnit.MONTHS) {
            Problems.range(
                    unit.toString().toLowerCase(Locale.ROOT) + " of the window",
                    Math.ceilDiv(end - start, unit.getDuration().toMillis()),
                    1,
                    DAYS_OR_HOURS_MAX);
        }
        return ReportPeriod.cut(start, end, unit, zone);
    }
}
