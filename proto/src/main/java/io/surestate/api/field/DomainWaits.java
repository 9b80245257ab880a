package io.surestate.api.field;

import io.surestate.api.JobClasses;
import io.surestate.api.Ranges;
import io.surestate.api.limits.SchedulingLimits;
import io.surestate.api.v1.JobClass;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.QueueSettings;
import java.util.Map;
import java.util.Optional;

/** Decides for how long a job waits for one domain, from what it, its classes and the cluster say. Pure. */
public final class DomainWaits {
    private DomainWaits() {}

    /** Returns whether the job itself says something about the wait. */
    public static boolean isStated(JobSpec spec) {
        return spec.hasDomainWaitMillis() || spec.getMaxDomains() > 0;
    }

    /** Returns the job's longest wait, given all classes by name. */
    public static long millis(JobSpec spec, Map<String, JobClass> classes, QueueSettings settings) {
        return Math.min(wantedMillis(spec, classes, settings), maxMillis(settings));
    }

    /** Returns the longest wait that the cluster allows. */
    public static long maxMillis(QueueSettings settings) {
        return settings.hasMaxDomainWaitMillis()
                ? settings.getMaxDomainWaitMillis()
                : SchedulingLimits.DOMAIN_WAIT_MILLIS_MAX;
    }

    private static long wantedMillis(JobSpec spec, Map<String, JobClass> classes, QueueSettings settings) {
        if (spec.hasDomainWaitMillis()) {
            return spec.getDomainWaitMillis();
        }
        long inherited = JobClasses.of(spec).stream()
                .map(name -> classes.getOrDefault(name, JobClass.getDefaultInstance()))
                .filter(JobClass::hasDomainWaitMillis)
                .mapToLong(JobClass::getDomainWaitMillis)
                .findFirst()
                .orElse(settings.getDomainWaitMillis());
        return inherited == 0 && isStated(spec) ? SchedulingLimits.DOMAIN_WAIT_MILLIS_DEFAULT : inherited;
    }

    /** Describes a wait that is out of range. */
    public static Optional<String> problem(long millis) {
        return problem("domainWait", millis);
    }

    /** Describes a longest wait that is out of range. */
    public static Optional<String> maxProblem(long millis) {
        return problem("maxDomainWait", millis);
    }

    private static Optional<String> problem(String key, long millis) {
        return Ranges.durationProblem(key, millis, 0, SchedulingLimits.DOMAIN_WAIT_MILLIS_MAX);
    }
}
