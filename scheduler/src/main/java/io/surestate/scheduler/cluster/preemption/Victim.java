package io.surestate.scheduler.cluster.preemption;

import io.surestate.api.v1.Allocation;
import io.surestate.scheduler.tenant.TenantUsage;
import java.util.List;
import java.util.function.Supplier;

/** One part of a running gang, as a candidate for preemption. Compared by identity. */
final class Victim implements Supplier<List<Allocation>> {
    /** What a preemption takes, from the mildest to the worst. Each kind is taken only if the milder ones do not suffice. */
    enum Kind {
        SPARE,
        PART,
        WHOLE
    }

    final RunningGang gang;
    final GangParts.Part part;
    final TenantUsage.Held held;

    /** Holds its {@link Guarantees#level}. */
    final int level;

    private final Kind kind;

    Victim(RunningGang gang, GangParts.Part part, TenantUsage.Held held, int level) {
        this.gang = gang;
        this.part = part;
        this.held = held;
        this.level = level;
        this.kind = switch (part.role()) {
            case SPARE -> Kind.SPARE;
            case SURPLUS, MINIMUM -> Kind.PART;
            case CORE -> Kind.WHOLE;
        };
    }

    /** Returns its allocations. */
    @Override
    public List<Allocation> get() {
        return part.allocations();
    }

    /** Returns what is equal for the parts of a gang that can leave in each other's place: their kind, group and device classes. */
    Object sort() {
        return List.of(kind, part.group(), held.amounts().resources());
    }

    /** Returns the mildest preemption that takes it. */
    Kind kind() {
        return kind;
    }

    /** Returns the harm of taking only this part. */
    double leastHarm() {
        return gang.harm(kind());
    }

    /** Returns the harm of taking it after the less important parts of its gang. */
    double harm() {
        return gang.harm(part.role() == GangParts.Role.MINIMUM ? Kind.WHOLE : kind());
    }
}
