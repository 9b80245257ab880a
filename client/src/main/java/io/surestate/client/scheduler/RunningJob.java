package io.surestate.client.scheduler;

import io.surestate.api.JobTypes;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobType;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/** A job that has resources. It belongs to the scheduler's thread. */
public final class RunningJob {
    private final Job message;
    private final List<Allocation> allocations;
    private final Clock clock;

    RunningJob(Job message, Collection<Allocation> allocations, Clock clock) {
        this.message = message;
        this.allocations = List.copyOf(allocations);
        this.clock = clock;
    }

    public Job message() {
        return message;
    }

    public String uid() {
        return message.getUid();
    }

    public String name() {
        return message.getName();
    }

    public String tenant() {
        return message.getTenant();
    }

    /** Returns the type that it states, or else the one that the cluster has detected. */
    public JobType type() {
        return JobTypes.effective(message.getSpec());
    }

    public int priority() {
        return message.getSpec().getPriority();
    }

    /** Returns the allocations of its tasks. */
    public List<Allocation> allocations() {
        return allocations;
    }

    /** Returns what it holds of all cores, in thousandths. */
    public long cpuMilli() {
        return claims().flatMap(claim -> claim.getCoresList().stream())
                .mapToLong(CoreShare::getMilli)
                .sum();
    }

    public long memoryBytes() {
        return claims().mapToLong(Claim::getMemoryBytes).sum();
    }

    /** Returns what it holds of all devices, in thousandths. */
    public long deviceMilli() {
        return claims().flatMap(claim -> claim.getDevicesList().stream())
                .mapToLong(DeviceShare::getMilli)
                .sum();
    }

    /** Returns for how long it has had resources, in all its attempts. */
    public long runMillis() {
        return clock.runMillis(message);
    }

    /** Returns the rest of the time since it was submitted. */
    public long waitedMillis() {
        return clock.waitedMillis(message);
    }

    private Stream<Claim> claims() {
        return allocations.stream().map(Allocation::getClaim);
    }
}
