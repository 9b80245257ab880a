package io.surestate.server.queue;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.Limits;
import io.surestate.api.Names;
import io.surestate.api.Words;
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

    static TenantUpdate tenant(TenantUpdate asked) {
        Problems.require(Names.subdomainProblem("name", asked.getName()));
        TenantUpdate.Builder update = asked.toBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance());
        if (!asked.getParent().isEmpty()) {
            Problems.require(Names.subdomainProblem("parent", asked.getParent()));
        }
        if (asked.hasWeight()) {
            Problems.range("weight", asked.getWeight(), 1, Long.MAX_VALUE);
        }
        if (asked.hasGuaranteed()) {
            update.setGuaranteed(quota("guaranteed", asked.getGuaranteed()));
        }
        if (asked.hasMax()) {
            update.setMax(quota("max", asked.getMax()));
        }
        return update.build();
    }

    private static Quota quota(String field, Quota asked) {
        Problems.range(field + ".cpu", asked.getCpuMillicores(), 0, Long.MAX_VALUE);
        Problems.range(field + ".memory", asked.getMemoryBytes(), 0, Long.MAX_VALUE);
        Problems.range(field + ".devices", asked.getDevicesCount(), 0, Limits.QUOTA_DEVICES_MAX);
        TreeMap<String, Countable> devices = new TreeMap<>();
        for (Countable device : asked.getDevicesList()) {
            String name = device.getName();
            Problems.require(Names.labelProblem(field + ".devices", name));
            Problems.range(field + "." + name, device.getAmount(), 0, Limits.NAMED_AMOUNT_MAX);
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
                .setCpuMillicores(asked.getCpuMillicores())
                .setMemoryBytes(asked.getMemoryBytes())
                .addAllDevices(devices.values())
                .build();
    }

    static AdvanceReservation reservation(AdvanceReservation asked) {
        Problems.require(Names.labelProblem("name", asked.getName()));
        Problems.range("nodes", asked.getNodesCount(), 1, Limits.NODES_MAX);
        asked.getNodesList().forEach(node -> Problems.require(Names.subdomainProblem("nodes", node)));
        Problems.range("tenants", asked.getTenantsCount(), 0, Limits.RESERVATION_TENANTS_MAX);
        asked.getTenantsList().forEach(tenant -> Problems.require(Names.subdomainProblem("tenants", tenant)));
        if (asked.getStartMillis() < 0 || asked.getStartMillis() > START_MILLIS_MAX) {
            throw Problems.invalid("start: " + Instant.ofEpochMilli(asked.getStartMillis())
                    + " (expected: a time in the years 1970 to 9998)");
        }
        Problems.duration("duration", asked.getDurationMillis(), SECOND_MILLIS, Limits.TIME_LIMIT_MILLIS_MAX);
        if (asked.getRepeat() == Recurrence.UNRECOGNIZED) {
            throw Problems.invalid("repeat: unknown (expected: DAILY or WEEKLY)");
        }
        int days = Window.periodDays(asked.getRepeat());
        if (asked.getRepeat() != Recurrence.RECURRENCE_UNSPECIFIED
                && asked.getDurationMillis() >= TimeUnit.DAYS.toMillis(days)) {
            throw Problems.invalid("duration: as long as the period or longer (expected: less than "
                    + Words.counted(days, "day") + ")");
        }
        if (!asked.getTimeZone().isEmpty() && !ZoneId.getAvailableZoneIds().contains(asked.getTimeZone())) {
            throw Problems.invalid(
                    Names.message("timeZone", asked.getTimeZone(), "an IANA name, such as Europe/Berlin"));
        }
        return asked.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .clearNextStartMillis()
                .clearNodes()
                .addAllNodes(new TreeSet<>(asked.getNodesList()))
                .clearTenants()
                .addAllTenants(new TreeSet<>(asked.getTenantsList()))
                .build();
    }

    static QueueSettings settings(QueueSettings asked) {
        setting("starvationLimit", asked.getStarvationLimitMillis());
        setting("halfLife", asked.getHalfLifeMillis());
        return asked.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .build();
    }

    private static void setting(String field, long millis) {
        if (millis != 0) {
            Problems.duration(field, millis, SECOND_MILLIS, SETTING_MILLIS_MAX);
        }
    }
}
