package io.surestate.scheduler.estimate;

import io.surestate.api.GroupSize;
import io.surestate.api.Quotas;
import io.surestate.api.Roles;
import io.surestate.api.Words;
import io.surestate.api.field.DomainWaits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TenantLimits;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.TaskFilter;
import io.surestate.scheduler.cluster.claim.BackfillReservations;
import io.surestate.scheduler.cluster.job.JobFacts;
import io.surestate.scheduler.filter.ClassFilter;
import io.surestate.scheduler.filter.NodeFilters;
import io.surestate.scheduler.jobclass.ClassRules;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.JobClassLookup;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;
import java.util.function.LongFunction;
import java.util.function.ObjLongConsumer;

/**
 * One way to change a job, in steps from 1, the smallest change, to {@code steps}.
 *
 * @param constraint what it relaxes
 * @param size gives how large the change of a step is, from 0 to 1
 */
record Relaxation(
        String constraint, int steps, IntFunction<Job> job, IntFunction<String> text, IntToDoubleFunction size) {
    static final String DOMAIN_WAIT = "domainWait";

    private static final int GROUPS_MAX = 4;
    /** Dropping a constraint counts like halving an amount. */
    private static final double DROPPED = 0.5;

    private static final long CORE_MILLI = 1_000;
    private static final long GIBI = 1L << 30;
    private static final long SMALL_MEMORY_STEP = 64L << 20;
    private static final long MINUTE_MILLIS = 60_000;
    /** A job without a time limit is advised to set at most this one. */
    private static final long LIMIT_MINUTES_MAX = 30 * 24 * 60;

    /** Returns the changes that the job's owner can make. */
    static List<Relaxation> of(ClusterState state, Job job, BackfillReservations ahead) {
        List<Relaxation> all = new ArrayList<>();
        JobSpec spec = job.getSpec();
        TenantLimits limits = state.policy().limits(job.getTenant());
        for (int group = 0; group < Math.min(GROUPS_MAX, spec.getGroupsCount()); group++) {
            GroupChanges changes = new GroupChanges(job, group, all);
            changes.addAmounts();
            changes.addConstraints();
        }
        // A named IMEX channel keeps a job in one domain whatever its topology says.
        if (!spec.getTopology().equals(Topology.getDefaultInstance())
                && spec.getImexChannel().isEmpty()) {
            all.add(single("topology", with(job, JobSpec.Builder::clearTopology), "drop the job's topology", DROPPED));
        }
        if (DomainWaits.millis(spec, JobClassLookup.all(state), state.meta().getQueueSettings()) > 0) {
            // The job keeps all that it requests, so no change is smaller.
            all.add(single(
                    DOMAIN_WAIT,
                    with(job, changed -> changed.setDomainWaitMillis(0)),
                    "submit it again with domainWait 0s",
                    0));
        }
        long stated =
                spec.getTimeLimitMillis() == 0 ? LIMIT_MINUTES_MAX + 1 : up(spec.getTimeLimitMillis(), MINUTE_MILLIS);
        long minutes = limits.getMaxTimeLimitMillis() == 0
                ? stated
                : Math.min(stated, limits.getMaxTimeLimitMillis() / MINUTE_MILLIS + 1);
        all.add(new Relaxation(
                "timeLimit",
                (int) minutes - 1,
                step -> with(job, changed -> changed.setTimeLimitMillis((minutes - step) * MINUTE_MILLIS)),
                step -> "set timeLimit to " + duration(minutes - step),
                step -> spec.getTimeLimitMillis() == 0 ? DROPPED - 0.1 : (double) step / (double) minutes));
        // Priority comes before fair share, so a higher one would outbid any other tenant that waits.
        boolean waitsAlone = state.backlogs().keySet().stream().allMatch(job.getTenant()::equals);
        int highest = !limits.hasMaxPriority() && job.getPrincipal().equals(Roles.ANONYMOUS)
                ? JobLimits.PRIORITY_ABSOLUTE_MAX
                : limits.getMaxPriority();
        ClassRules rules = new ClassRules(state);
        int ofClasses = rules.priority(job) - spec.getPriority();
        ahead.all().stream()
                .map(reservation -> rules.priority(reservation.job()) + 1 - ofClasses)
                .max(Integer::compare)
                .filter(priority -> waitsAlone && priority > spec.getPriority() && priority <= highest)
                .ifPresent(priority -> all.add(single(
                        "priority",
                        with(job, changed -> changed.setPriority(priority)),
                        "set priority to " + priority,
                        1)));
        all.removeIf(relaxation -> relaxation.steps < 1);
        return all;
    }

    private static String duration(long minutes) {
        return (minutes >= 60 ? minutes / 60 + "h" : "") + (minutes % 60 == 0 ? "" : minutes % 60 + "m");
    }

    private static Relaxation single(String constraint, Job changed, String text, double size) {
        return new Relaxation(constraint, 1, step -> changed, step -> text, step -> size);
    }

    private static Job with(Job job, Consumer<JobSpec.Builder> change) {
        Job.Builder changed = job.toBuilder();
        change.accept(changed.getSpecBuilder());
        return changed.build();
    }

    private static long up(long amount, long unit) {
        return (amount + unit - 1) / unit;
    }

    /** Adds the changes of one group to a list. */
    private record GroupChanges(Job job, int index, List<Relaxation> all) {
        private TaskGroup group() {
            return job.getSpec().getGroups(index);
        }

        void addAmounts() {
            TaskGroup group = group();
            Resources requested = group.getResources();
            boolean elastic = GroupSize.elastic(group);
            amount(
                    "count",
                    GroupSize.min(group),
                    Math.max(1, group.getTopology().getSliceTasks()),
                    tasks -> "set " + (elastic ? "minCount" : "count") + " to " + tasks,
                    (changed, tasks) -> {
                        if (elastic) {
                            changed.setMinCount((int) tasks);
                        } else {
                            changed.setCount((int) tasks).clearMinCount().clearTargetCount();
                        }
                    });
            amount(
                    "cpu",
                    requested.getCpuMillicores(),
                    CORE_MILLI,
                    milli -> "set cpu to " + milli / CORE_MILLI,
                    (changed, milli) -> changed.getResourcesBuilder().setCpuMillicores(milli));
            amount(
                    "memory",
                    requested.getMemoryBytes(),
                    requested.getMemoryBytes() > 4 * GIBI ? GIBI : SMALL_MEMORY_STEP,
                    bytes -> "set memory to " + Words.bytes(bytes),
                    (changed, bytes) -> changed.getResourcesBuilder().setMemoryBytes(bytes));
            if (JobFacts.requiresDomain(job.getSpec())) {
                // Such a job is laid out for its devices. With fewer, its ranks would only share nodes.
                return;
            }
            for (int line = 0; line < Math.min(GROUPS_MAX, requested.getDevicesCount()); line++) {
                int at = line;
                String kind = Quotas.name(requested.getDevices(at).getKind());
                amount(
                        "devices",
                        requested.getDevices(at).getCount(),
                        1,
                        count -> "request " + count + " " + kind + " per task",
                        (changed, count) -> changed.getResourcesBuilder()
                                .getDevicesBuilder(at)
                                .setCount((int) count));
            }
        }

        void addConstraints() {
            drop(
                    "deviceModel",
                    "accept any device model",
                    changed -> changed.getResourcesBuilder()
                            .getDevicesBuilderList()
                            .forEach(line -> line.clearModel()
                                    .clearModels()
                                    .clearDeviceClass()
                                    .clearVendor()
                                    .clearMemoryBytes()));
            // The order matters, because of several equal suggestions the first is made.
            List<TaskFilter> filters = NodeFilters.of(group());
            // A job cannot be without a partition.
            filters.stream()
                    .filter(filter -> filter.isStatic() && !(filter instanceof ClassFilter))
                    .forEach(this::drop);
            drop("topology", "drop topology", changed -> changed.setTopology(Topology.getDefaultInstance()));
            filters.stream().filter(filter -> !filter.isStatic()).forEach(this::drop);
            drop(
                    "numaAligned",
                    "drop numaAligned",
                    changed -> changed.getResourcesBuilder().clearNumaAligned());
            drop(
                    "deviceLink",
                    "drop deviceLink",
                    changed -> changed.getResourcesBuilder().clearDeviceLinkBitsPerSecond());
            drop(
                    "network",
                    "request no network bandwidth",
                    changed -> changed.getResourcesBuilder().clearNetworkBitsPerSecond());
            drop(
                    "storage",
                    "request no storage",
                    changed -> changed.getResourcesBuilder().clearStorageBytes());
            drop(
                    "consumables",
                    "request no consumables",
                    changed -> changed.getResourcesBuilder().clearCountables());
        }

        /** Lowers an amount unit by unit, down to one unit. */
        private void amount(
                String constraint,
                long requested,
                long unit,
                LongFunction<String> text,
                ObjLongConsumer<TaskGroup.Builder> set) {
            long units = up(requested, unit);
            all.add(new Relaxation(
                    constraint,
                    (int) units - 1,
                    step -> with(job, spec -> set.accept(spec.getGroupsBuilder(index), (units - step) * unit)),
                    step -> inGroup(text.apply((units - step) * unit)),
                    step -> (double) step / (double) units));
        }

        private void drop(TaskFilter filter) {
            drop(filter.name(), "drop " + filter.name(), filter::removeFrom);
        }

        private void drop(String constraint, String text, Consumer<TaskGroup.Builder> change) {
            Job changed = with(job, spec -> change.accept(spec.getGroupsBuilder(index)));
            // An empty message that was absent before is no change.
            if (changed.getSpec().getGroups(index).getSerializedSize() < group().getSerializedSize()) {
                all.add(single(constraint, changed, inGroup(text), DROPPED));
            }
        }

        private String inGroup(String text) {
            return job.getSpec().getGroupsCount() == 1 ? text : text + " in group " + group().getName();
        }
    }
}
