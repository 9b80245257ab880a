package io.surestate.scheduler.sizing;

import io.surestate.api.GroupSize;
import io.surestate.api.Names;
import io.surestate.api.TaskSizes;
import io.surestate.api.v1.AutoSize;
import io.surestate.api.v1.GroupSizing;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskSize;
import io.surestate.scheduler.learning.JobKind;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Replaces the requests of a submitted job by learned sizes, and records what its retries fall back on. Single use. */
public final class AutoSizer {
    /** A task with {@code memory: auto} and no history starts with this much. */
    private static final long FIRST_GUESS_BYTES = 1L << 30;

    private final SizeModel model;
    private final SizeLimits limits;
    private final Job job;
    private final List<AutoSize> ofTenant;

    /** Caches the memory ceiling, and is 0 until that is first needed. */
    private long ceiling;

    /** @param ofTenant applies to groups that state nothing */
    public AutoSizer(SizeModel model, SizeLimits limits, Job job, List<AutoSize> ofTenant) {
        this.model = model;
        this.limits = limits;
        this.job = job;
        this.ofTenant = ofTenant;
    }

    /** Returns why a learned size could not be retried safely, or empty if it could. */
    public static Optional<String> obstacle(JobSpec spec, TaskGroup group) {
        if (!spec.getScheduler().equals(Names.SCHEDULER_DEFAULT)) {
            return Optional.of("another scheduler");
        }
        if (spec.getNoRequeue()) {
            return Optional.of("noRequeue");
        }
        if (spec.getDeadlineMillis() != 0) {
            return Optional.of("a deadline");
        }
        if (spec.getGroupsList().stream().anyMatch(any -> GroupSize.changesWhileRunning(any) || any.getSpares() > 0)) {
            return Optional.of("minCount or spares");
        }
        return group.getExclusive() ? Optional.of("exclusive") : Optional.empty();
    }

    public Job sized() {
        Job sized = sized(true);
        boolean grew = sized.getSpec().getGroupsList().stream()
                .anyMatch(group -> group.getResources().getCpuMillicores()
                        > TaskSizes.requested(group).getCpuMillicores());
        return grew && !limits.fits(sized) ? sized(false) : sized;
    }

    private Job sized(boolean withCores) {
        Job.Builder sized = job.toBuilder();
        JobKind kind = JobKind.of(job);
        for (int i = 0; i < job.getSpec().getGroupsCount(); i++) {
            TaskGroup group = job.getSpec().getGroups(i);
            Set<AutoSize> amounts = amounts(group);
            if (!withCores) {
                amounts.remove(AutoSize.AUTO_SIZE_CPU);
            }
            if (!amounts.isEmpty()) {
                SizeModel.History history = model.history(
                        kind, group.getName(), group.getResources().getMemoryBytes());
                sized.getSpecBuilder().setGroups(i, sized(group, amounts, history));
            }
        }
        return sized.build();
    }

    private Set<AutoSize> amounts(TaskGroup group) {
        Resources request = group.getResources();
        Set<AutoSize> amounts = EnumSet.noneOf(AutoSize.class);
        amounts.addAll(request.getAutoCount() > 0 ? request.getAutoList() : ofTenant);
        amounts.remove(AutoSize.AUTO_SIZE_NONE);
        if (amounts.isEmpty() || obstacle(job.getSpec(), group).isPresent()) {
            return EnumSet.noneOf(AutoSize.class);
        }
        if (request.getAutoCount() == 0) {
            // The tenant's setting only lowers amounts, and a Slurm script reads its CPUs and devices from variables.
            boolean script = JobKind.isSlurm(job);
            amounts.removeIf(amount -> amount == AutoSize.AUTO_SIZE_MEMORY ? request.getMemoryBytes() == 0 : script);
            amounts.removeIf(amount -> amount == AutoSize.AUTO_SIZE_CPU && request.getCpuMillicores() == 0);
        }
        if (group.getCount() > 1 || job.getSpec().getGroupsCount() > 1) {
            // Two ranks on one device break collective libraries.
            amounts.remove(AutoSize.AUTO_SIZE_SHARE);
        }
        return amounts;
    }

    private TaskGroup sized(TaskGroup group, Set<AutoSize> amounts, SizeModel.History history) {
        TaskSize requested = TaskSizes.of(group.getResources());
        TaskSize.Builder granted = requested.toBuilder();
        GroupSizing.Builder sizing = GroupSizing.newBuilder().setRequested(requested);
        if (amounts.contains(AutoSize.AUTO_SIZE_MEMORY)) {
            List<Long> steps = memory(requested.getMemoryBytes(), history).bytes();
            granted.setMemoryBytes(steps.get(0));
            sizing.addAllRetryMemoryBytes(steps.subList(1, steps.size()));
        }
        history.comparable().ifPresent(window -> {
            TaskSize learned = SizeAdvice.recommended(group, limits, window::nearlyAll);
            if (amounts.contains(AutoSize.AUTO_SIZE_CPU) && learned.getCpuMillicores() > 0) {
                granted.setCpuMillicores(
                        requested.getCpuMillicores() == 0
                                ? learned.getCpuMillicores()
                                : Math.min(requested.getCpuMillicores(), learned.getCpuMillicores()));
            }
            if (amounts.contains(AutoSize.AUTO_SIZE_SHARE) && learned.getShareMilli() > 0) {
                granted.setShareMilli(Math.min(requested.getShareMilli(), learned.getShareMilli()));
            }
        });
        return granted.build().equals(requested)
                ? group
                : group.toBuilder()
                        .setResources(TaskSizes.with(group.getResources(), granted.build()))
                        .setSizing(sizing.setGranted(granted))
                        .build();
    }

    private MemorySteps memory(long request, SizeModel.History history) {
        if (request > 0) {
            return history.memory().orElseGet(() -> new MemorySteps(List.of(request)));
        }
        if (ceiling == 0) {
            ceiling = limits.memoryCeiling(job);
        }
        return history.memory()
                .orElseGet(() -> MemorySteps.guessed(history.samples().stream()
                        .map(sample -> (long) (SizeAdvice.HEADROOM * sample.memoryBytes()))
                        .max(Comparator.naturalOrder())
                        .orElse(FIRST_GUESS_BYTES)))
                .upTo(ceiling);
    }
}
