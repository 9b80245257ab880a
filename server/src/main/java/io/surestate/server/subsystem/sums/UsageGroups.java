package io.surestate.server.subsystem.sums;

import io.surestate.api.v1.ListUsageSumsRequest;
import io.surestate.api.v1.ListUsageSumsResponse;
import io.surestate.api.v1.UsageDimension;
import io.surestate.api.v1.UsageKey;
import io.surestate.log.v1.UsageAccount;
import io.surestate.scheduler.tenant.TenantTree;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/** Adds contributions to the groups that a request asks for, as far as its caller may see them. Not thread-safe. */
final class UsageGroups {
    private final ListUsageSumsRequest request;
    private final BiPredicate<String, String> isVisible;
    private final TenantTree tenants;
    private final Map<UsageKey, Tally> groups = new HashMap<>();
    private final Map<UsageAccount, Tally> capacity = new EnumMap<>(UsageAccount.class);

    /** This remembers the groups of each key and period, since a year has the same key on many days. */
    private final Map<List<UsageKey>, List<Tally>> targets = new HashMap<>();

    /**
     * Creates empty groups.
     *
     * @param isVisible says whether the caller may see the usage of a tenant's user
     */
    UsageGroups(ListUsageSumsRequest request, TenantTree tenants, BiPredicate<String, String> isVisible) {
        this.request = request;
        this.tenants = tenants;
        this.isVisible = isVisible;
    }

    /** Adds the part of a contribution that lies within a period. */
    void add(Contribution part, ReportPeriod period) {
        if (!part.overlaps(period.startMillis(), period.endMillis())) {
            return;
        }
        if (isCapacity(part.account())) {
            part.addTo(capacity(part.account()), period.startMillis(), period.endMillis());
            return;
        }
        if (part.account() != account()) {
            return;
        }
        UsageKey key = part.key();
        targets.computeIfAbsent(List.of(key, period.key()), first -> groupsOf(key, period.key()))
                .forEach(group -> part.addTo(group, period.startMillis(), period.endMillis()));
    }

    /** Returns the account whose usage the request asks for. */
    UsageAccount account() {
        return request.getLeases() ? UsageAccount.USAGE_ACCOUNT_LEASES : UsageAccount.USAGE_ACCOUNT_JOBS;
    }

    static boolean isCapacity(UsageAccount account) {
        return account != UsageAccount.USAGE_ACCOUNT_JOBS && account != UsageAccount.USAGE_ACCOUNT_LEASES;
    }

    private Tally capacity(UsageAccount account) {
        return capacity.computeIfAbsent(account, first -> new Tally());
    }

    private List<Tally> groupsOf(UsageKey key, UsageKey period) {
        List<String> path = request.getSubtenants() ? tenants.path(key.getTenant()) : List.of(key.getTenant());
        int top = request.getTenant().isEmpty() ? 0 : path.indexOf(request.getTenant());
        if (top < 0 || !isVisible.test(key.getTenant(), key.getUser())) {
            return List.of();
        }
        List<UsageDimension> by = request.getByList();
        UsageKey.Builder group = period.toBuilder()
                .setUser(by.contains(UsageDimension.USAGE_DIMENSION_USER) ? key.getUser() : "")
                .setJobClass(by.contains(UsageDimension.USAGE_DIMENSION_CLASS) ? key.getJobClass() : "")
                .setModel(by.contains(UsageDimension.USAGE_DIMENSION_MODEL) ? key.getModel() : "");
        List<String> names =
                by.contains(UsageDimension.USAGE_DIMENSION_TENANT) ? path.subList(top, path.size()) : List.of("");
        return names.stream()
                .map(tenant -> groups.computeIfAbsent(group.setTenant(tenant).build(), first -> new Tally()))
                .toList();
    }

    /** Returns so many groups after those of the request's page token. */
    ListUsageSumsResponse.Builder page(int size) {
        NavigableMap<String, UsageKey> keys = new TreeMap<>();
        groups.keySet().forEach(key -> keys.put(position(key), key));
        ListUsageSumsResponse.Builder reply = ListUsageSumsResponse.newBuilder()
                .setCapacity(capacity(UsageAccount.USAGE_ACCOUNT_CAPACITY).message())
                .setDown(capacity(UsageAccount.USAGE_ACCOUNT_DOWN).message())
                .setSwitchedOff(
                        capacity(UsageAccount.USAGE_ACCOUNT_SWITCHED_OFF).message());
        Collection<UsageKey> rest =
                keys.tailMap(request.getPage().getToken(), false).values();
        rest.stream()
                .limit(size)
                .forEach(key -> reply.addSumsBuilder()
                        .setKey(key)
                        .setAmounts(Objects.requireNonNull(groups.get(key)).message()));
        if (rest.size() > size) {
            reply.getPageBuilder()
                    .setNextPageToken(position(reply.getSums(size - 1).getKey()));
        }
        return reply;
    }

    /** The separator sorts before every character of a name. */
    private static String position(UsageKey key) {
        return String.join(
                "\t",
                key.getMonth() + (key.getStartMillis() == 0 ? "" : Instant.ofEpochMilli(key.getStartMillis())),
                key.getTenant(),
                key.getUser(),
                key.getJobClass(),
                key.getModel());
    }
}
