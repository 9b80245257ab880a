package io.surestate.cli.slurm;

import io.surestate.api.Quotas;
import io.surestate.api.v1.Job;
import io.surestate.cli.slurm.batch.ClusterQueries;
import io.surestate.scheduler.filter.DeviceConditionFilter;
import io.surestate.scheduler.filter.ReservationFilter;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates why the scheduler lets jobs wait into Slurm's reasons, for one command. Not thread-safe. */
final class QueueReasons {
    /** Each job takes one call, so later ones show the general reason. */
    private static final int ASKED_MAX = 200;

    private static final String GENERAL = "Resources";
    private static final Pattern QUOTA = Pattern.compile("quota: \\S+ (\\S+) more");
    private static final Pattern RESERVATION = Pattern.compile("it cannot use reservation (\\S+)");

    private final Map<String, String> byUid = new HashMap<>();
    /** Whether a reservation is what blocks jobs with this reason and time limit. Each answer takes a forecast. */
    private final Map<String, Boolean> blocking = new HashMap<>();

    String of(Job job, ClusterQueries cluster) {
        if (byUid.size() >= ASKED_MAX) {
            return byUid.getOrDefault(job.getUid(), GENERAL);
        }
        return byUid.computeIfAbsent(
                job.getUid(),
                uid -> cluster.find(job.getTenant(), uid)
                        .map(reply -> translate(
                                reply.getPendingReason(),
                                () -> blocking.computeIfAbsent(
                                        job.getSpec().getTimeLimitMillis() + " " + reply.getPendingReason(),
                                        absent -> cluster.bindingConstraint(job).equals(ReservationFilter.NAME))))
                        .orElse(GENERAL));
    }

    /** @param reservationBlocks the text names every reservation that the job must avoid, also one that makes no difference */
    static String translate(String reason, BooleanSupplier reservationBlocks) {
        Matcher quota = QUOTA.matcher(reason);
        if (quota.find()) {
            return switch (quota.group(1)) {
                case Quotas.CPU -> "AssocGrpCpuLimit";
                case Quotas.MEMORY -> "AssocGrpMemLimit";
                default -> "AssocGrpGRES";
            };
        }
        Matcher reservation = RESERVATION.matcher(reason);
        if (reservation.find() && reservationBlocks.getAsBoolean()) {
            return "ReqNodeNotAvail, Reserved for " + reservation.group(1);
        }
        if (reason.contains(DeviceConditionFilter.REASON)) {
            return "ReqNodeNotAvail, Devices not ready";
        }
        return reason.contains("comes before it") ? "Priority" : GENERAL;
    }
}
