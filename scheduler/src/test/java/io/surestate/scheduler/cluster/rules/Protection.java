package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.ReplicaState;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.Tenant;
import io.surestate.statemachine.resource.ResourceKinds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** Decides within which level of guarantee a taker must stay to preempt some victims. */
final class Protection {
    static final int NEVER = Integer.MAX_VALUE;

    private final Model model;
    private final Gang taker;
    private final boolean reclaimsOnly;
    private final int deepest;
    private final Predicate<Service> needsMinReady;
    /** Holds the levels that a gang's first, second and further victims of a kind and group need. Parts count by their tasks. */
    private final Map<String, int[]> needed = new HashMap<>();

    /** @param reclaimsOnly leaves out preemption by priority and by class */
    Protection(Model model, Gang taker, boolean reclaimsOnly) {
        this(model, taker, reclaimsOnly, false);
    }

    /** @param patient keeps the minReady of every service, also if the taker need not wait for it any more */
    Protection(Model model, Gang taker, boolean reclaimsOnly, boolean patient) {
        boolean waits = patient || !hasWaitedForMinReady(model, taker);
        this.needsMinReady = service -> waits || service.getTenant().equals(taker.tenant());
        this.model = model;
        this.taker = taker;
        this.deepest = model.reclaimingLevel(taker);
        this.reclaimsOnly = reclaimsOnly;
    }

    /** Returns the lowest level that permits all of these victims together, or {@link #NEVER}. */
    int level(List<Victim> victims) {
        int level = 0;
        Map<String, Integer> taken = new HashMap<>();
        for (Victim victim : victims) {
            String key = victim.gang().uid()
                    + victim.kind()
                    + victim.group().getName()
                    + models(victim.held(), victim.kind());
            int[] levels = needed.computeIfAbsent(key, first -> levels(victim));
            int count = taken.merge(key, weight(victim.held(), victim.kind()), Integer::sum);
            if (count > levels.length || (victim.kind() == Victim.Kind.PART && !leavesMinimum(victim, victims))) {
                return NEVER;
            }
            level = Math.max(
                    level,
                    staysFull(victim, levels[count - 1], victims)
                            ? levelOfFurtherParts(victim, levels[count - 1], victims)
                            : levels[count - 1]);
        }
        return level <= deepest && keepsMinReady(model, victims, needsMinReady) ? level : NEVER;
    }

    /** Returns whether this is a job of the taker's tenant, and the guarantee that covers it is full even without the victims. */
    private boolean staysFull(Victim victim, int covered, List<Victim> victims) {
        if (covered == 0 || covered == NEVER || !victim.gang().tenant().equals(taker.tenant())) {
            return false;
        }
        Tenant tenant = model.policy.ancestry(taker.tenant()).get(covered - 1);
        Amounts left = model.usage(other -> model.policy.isBelow(other, tenant.getName()), Victim.ids(victims));
        return Bounds.of(tenant.getGuaranteed()).areReached(left, Held.sum(victim.held()));
    }

    /** A guarantee further up may cover the other parts of a whole gang, and must stay full too. */
    private int levelOfFurtherParts(Victim victim, int ofMinimum, List<Victim> victims) {
        Gang gang = victim.gang();
        return gang.spec().getGroupsList().stream()
                .filter(any -> victim.kind() == Victim.Kind.WHOLE)
                .flatMap(group -> Coverage.further(gang, group).stream())
                .mapToInt(part -> Math.min(ofMinimum, model.coverage().level(gang, part)))
                .filter(covered -> !staysFull(victim, covered, victims))
                .max()
                .orElse(0);
    }

    private static boolean leavesMinimum(Victim part, List<Victim> victims) {
        return Victim.leaveMinimum(
                part.gang(),
                victims.stream()
                        .filter(other -> other.kind() == Victim.Kind.PART
                                && other.gang().uid().equals(part.gang().uid()))
                        .toList());
    }

    private int[] levels(Victim victim) {
        Gang gang = victim.gang();
        if (victim.kind() != Victim.Kind.SPARE && isTooYoung(model, gang)) {
            return new int[0];
        }
        List<List<Held>> parts = switch (victim.kind()) {
            case SPARE -> gang.spares(victim.group()).stream().map(List::of).toList();
            case PART -> Coverage.further(gang, victim.group());
            case WHOLE -> List.of(Coverage.minimum(gang));
        };
        // A gang that may be stopped may also lose any of its parts.
        int whole = isTooYoung(model, gang) ? NEVER : model.coverage().level(gang, Coverage.minimum(gang));
        List<Integer> levels = new ArrayList<>();
        for (List<Held> part : parts) {
            boolean alike = models(part, victim.kind()).equals(models(victim.held(), victim.kind()));
            int covered = alike ? Math.min(whole, model.coverage().level(gang, part)) : whole;
            levels.addAll(Collections.nCopies(weight(part, victim.kind()), level(gang, covered)));
        }
        if (victim.kind() == Victim.Kind.PART) {
            levels.addAll(Collections.nCopies(gang.tasks().size(), level(gang, whole)));
        }
        return levels.stream().mapToInt(Integer::intValue).sorted().toArray();
    }

    /** A whole slice cannot leave in place of a broken one, since more would leave than is borrowed. */
    private static int weight(List<Held> part, Victim.Kind kind) {
        return kind == Victim.Kind.PART
                ? (int) part.stream().filter(held -> !held.slot().isSpare()).count()
                : 1;
    }

    /** A part can leave only in place of one that has the same device models. */
    private static List<String> models(List<Held> part, Victim.Kind kind) {
        return part.stream()
                .filter(held -> kind == Victim.Kind.PART
                        && !held.slot().isSpare()
                        && held.amounts().gpus() > 0)
                .map(held -> held.host().model())
                .distinct()
                .sorted()
                .toList();
    }

    static boolean isTooYoung(Model model, Gang gang) {
        return model.now < gang.status().getAllocatedMillis() + model.policy.minRunMillis(gang);
    }

    private int level(Gang victim, int covered) {
        Policy policy = model.policy;
        if (!taker.isOwn() || !victim.isOwn()) {
            return NEVER;
        }
        if (!reclaimsOnly && policy.preemptsByClass(taker, victim)) {
            return 0;
        }
        if (policy.isPreemptible(taker)) {
            return NEVER;
        }
        if (victim.tenant().equals(taker.tenant())) {
            return !reclaimsOnly && policy.preemptsByPriority(taker, victim) ? covered : NEVER;
        }
        int common = policy.commonDepth(taker, victim);
        return covered <= common ? common + 1 : NEVER;
    }

    private static boolean hasWaitedForMinReady(Model model, Gang taker) {
        Job job = taker.job();
        long eligible = taker.status().getEligibleClusterMillis();
        long latest = model.now - model.state.meta().getSettings().getKeepRoomAfterMillis();
        return LongStream.of(
                        job.hasElement() ? job.getElement().getArrayCreatedMillis() : job.getCreatedMillis(),
                        taker.status().getAllocatedMillis(),
                        taker.status().getReleasedMillis(),
                        taker.spec().getNotBeforeMillis(),
                        eligible == 0 ? 0 : eligible + model.state.meta().getWallOffsetMillis())
                .allMatch(since -> since <= latest);
    }

    static boolean keepsMinReady(Model model, List<Victim> victims) {
        return keepsMinReady(model, victims, any -> true);
    }

    private static boolean keepsMinReady(Model model, List<Victim> victims, Predicate<Service> counts) {
        for (Service service : ResourceKinds.SERVICE.in(model.state).values()) {
            List<String> ready = service.getStatus().getReplicasList().stream()
                    .filter(replica -> replica.getState() == ReplicaState.REPLICA_STATE_READY)
                    .map(Replica::getJobUid)
                    .filter(uid -> model.gang(uid).filter(Gang::running).isPresent())
                    .toList();
            long stopped = victims.stream()
                    .filter(victim -> victim.kind() == Victim.Kind.WHOLE
                            && ready.contains(victim.gang().uid()))
                    .count();
            if (stopped > 0 && counts.test(service) && ready.size() - stopped < service.getMinReady()) {
                return false;
            }
        }
        return true;
    }
}
