package io.surestate.server.subsystem.queue;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.Names;
import io.surestate.api.Words;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.LedgerLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.AdvanceReservation;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.QueueSettings;
import io.surestate.api.v1.Quota;
import io.surestate.api.v1.Recurrence;
import io.surestate.api.v1.TenantUpdate;
import io.surestate.scheduler.calendar.Window;
import io.surestate.server.api.Problems;
import java.time.Instant;
import java.time.ZoneId;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Validates and normalizes tenants, advance reservations and queue settings. Pure. The tree is checked by apply. */
final class PolicyAdmission {
    private static final long SECOND_MILLIS = 1_000;
    private static final long SETTING_MILLIS_MAX = TimeUnit.DAYS.toMillis(365);
    private static final long START_MILLIS_MAX =
            Instant.parse("9999-01-01T00:00:00Z").toEpochMilli();

    private PolicyAdmission() {}

    static TenantUpdate tenant(TenantUpdate requested) {
        Problems.require(Names.subdomainProblem("name", requested.getName()));
        TenantUpdate.Builder update = requested.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance());
        if (!requested.getParent().isEmpty()) {
            Problems.require(Names.subdomainProblem("parent", requested.getParent()));
        }
        if (requested.hasWeight()) {
            Problems.range("weight", requested.getWeight(), 1, Long.MAX_VALUE);
        }
        if (requested.hasGuaranteed()) {
            update.setGuaranteed(quota("guaranteed", requested.getGuaranteed()));
        }
        if (requested.hasMax()) {
            update.setMax(quota("max", requested.getMax()));
        }
        return update.build();
    }

    private static Quota quota(String field, Quota requested) {
        Problems.range(field + ".cpu", requested.getCpuMillicores(), 0, Long.MAX_VALUE);
        Problems.range(field + ".memory", requested.getMemoryBytes(), 0, Long.MAX_VALUE);
        Problems.range(field + ".devices", requested.getDevicesCount(), 0, SchedulingLimits.QUOTA_DEVICES_MAX);
        TreeMap<String, Countable> devices = new TreeMap<>();
        for (Countable device : requested.getDevicesList()) {
            String name = device.getName();
            Problems.require(Names.labelProblem(field + ".devices", name));
            Problems.range(field + "." + name, device.getAmount(), 0, LedgerLimits.CONSUMABLE_AMOUNT_MAX);
            if (devices.put(
                            name,
                            Countable.newBuilder()
                                    .setName(name)
                                    .setAmount(device.getAmount())
                                    .build())
                    != null) {
                throw Problems.invalid(Names.message(field + ".devices", name, "each name once"));
            }
        }
        return Quota.newBuilder()
                .setCpuMillicores(requested.getCpuMillicores())
                .setMemoryBytes(requested.getMemoryBytes())
                .addAllDevices(devices.values())
                .build();
    }

    static AdvanceReservation reservation(AdvanceReservation requested) {
        Problems.require(Names.labelProblem("name", requested.getName()));
        Problems.range("nodes", requested.getNodesCount(), 1, NodeLimits.NODES_MAX);
        requested.getNodesList().forEach(node -> Problems.require(Names.subdomainProblem("nodes", node)));
        Problems.range("tenants", requested.getTenantsCount(), 0, SchedulingLimits.RESERVATION_TENANTS_MAX);
        requested.getTenantsList().forEach(tenant -> Problems.require(Names.subdomainProblem("tenants", tenant)));
        if (requested.getStartMillis() < 0 || requested.getStartMillis() > START_MILLIS_MAX) {
            throw Problems.invalid("start: " + Instant.ofEpochMilli(requested.getStartMillis())
                    + " (expected: a time in the years 1970 to 9998)");
        }
        Problems.duration("duration", requested.getDurationMillis(), SECOND_MILLIS, JobLimits.TIME_LIMIT_MILLIS_MAX);
        if (requested.getRepeat() == Recurrence.UNRECOGNIZED) {
            throw Problems.invalid("repeat: unknown (expected: DAILY or WEEKLY)");
        }
        int days = Window.periodDays(requested.getRepeat());
        if (requested.getRepeat() != Recurrence.RECURRENCE_UNSPECIFIED
                && requested.getDurationMillis() >= TimeUnit.DAYS.toMillis(days)) {
            throw Problems.invalid("duration: as long as the period or longer (expected: less than "
                    + Words.counted(days, "day") + ")");
        }
        if (!requested.getTimeZone().isEmpty() && !ZoneId.getAvailableZoneIds().contains(requested.getTimeZone())) {
            throw Problems.invalid(
                    Names.message("timeZone", requested.getTimeZone(), "an IANA name, such as Europe/Berlin"));
        }
        return requested.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .clearNextStartMillis()
                .clearNodes()
                .addAllNodes(new TreeSet<>(requested.getNodesList()))
                .clearTenants()
                .addAllTenants(new TreeSet<>(requested.getTenantsList()))
                .build();
    }

    static QueueSettings settings(QueueSettings requested) {
        setting("starvationLimit", requested.getStarvationLimitMillis());
        setting("halfLife", requested.getHalfLifeMillis());
        return requested.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
    }

    private static void setting(String field, long millis) {
        if (millis != 0) {
            Problems.duration(field, millis, SECOND_MILLIS, SETTING_MILLIS_MAX);
        }
    }
}
