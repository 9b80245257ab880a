package io.surestate.sim.sizing;

import io.surestate.log.v1.Outcome;
import io.surestate.scheduler.sizing.FollowTheLeader;
import io.surestate.scheduler.sizing.KindSizer;
import io.surestate.scheduler.sizing.MemoryRule;
import io.surestate.scheduler.sizing.MemorySteps;
import io.surestate.scheduler.sizing.RulePolicy;
import io.surestate.scheduler.sizing.SizeSample;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Sizes the tasks of each process in a random order, with the code of the servers. The first 30 % of them are history
 * and are not scored.
 */
public final class SizingReplay {
    public static final String REQUESTS = "requests";
    public static final String BANDIT = "bandit";
    public static final String LEARNED = "learned";

    /** The users' requests, each fixed rule, a bandit over the rules, and what the servers do. */
    public static final List<String> POLICIES = Stream.of(
                    Stream.of(REQUESTS),
                    Stream.of(MemoryRule.values()).map(MemoryRule::label),
                    Stream.of(BANDIT, LEARNED))
            .flatMap(names -> names)
            .toList();

    private static final double HISTORY = 0.3;
    private static final double GIBIBYTE_HOUR = (1L << 30) * 3_600_000.0;

    private SizingReplay() {}

    /**
     * Means over the seeds.
     *
     * @param retried the share of the scored tasks that ran more than once
     * @param retriedMax the same for the process in which it is largest
     */
    public record Result(String policy, int tasks, double wasteGibibyteHours, double retried, double retriedMax) {}

    /** Replays one of {@link #POLICIES}. */
    public static Result run(NextflowTrace trace, String policy, List<Long> seeds) {
        double waste = 0;
        long retried = 0;
        long scored = 0;
        Map<String, IntSummaryStatistics> byProcess = new HashMap<>();
        for (long seed : seeds) {
            Random order = new Random(seed);
            Random choices = new Random(seed);
            for (Map.Entry<String, List<SizeSample>> process : trace.processes().entrySet()) {
                List<SizeSample> tasks = new ArrayList<>(process.getValue());
                Collections.shuffle(tasks, order);
                KindSizer sizer = new KindSizer(policy(policy, choices));
                for (int i = 0; i < tasks.size(); i++) {
                    SizeSample task = tasks.get(i);
                    if (i >= (int) (HISTORY * tasks.size())) {
                        MemorySteps steps = sizer.memory(task.requestedBytes())
                                .orElseGet(() -> new MemorySteps(List.of(task.requestedBytes())));
                        waste += steps.waste(task);
                        int retry = steps.retries(task.memoryBytes()) ? 1 : 0;
                        byProcess
                                .computeIfAbsent(process.getKey(), name -> new IntSummaryStatistics())
                                .accept(retry);
                        retried += retry;
                        scored++;
                    }
                    if (!policy.equals(REQUESTS)) {
                        sizer.learn(task);
                    }
                }
            }
        }
        return new Result(
                policy,
                (int) (scored / seeds.size()),
                waste / seeds.size() / GIBIBYTE_HOUR,
                (double) retried / scored,
                byProcess.values().stream()
                        .mapToDouble(IntSummaryStatistics::getAverage)
                        .max()
                        .orElse(0));
    }

    private static RulePolicy policy(String name, Random random) {
        return Stream.of(MemoryRule.values())
                .filter(rule -> rule.label().equals(name))
                .<RulePolicy>map(Fixed::new)
                .findFirst()
                .orElseGet(() -> name.equals(BANDIT) ? new EpsilonGreedy(random) : new FollowTheLeader());
    }

    private record Fixed(MemoryRule rule) implements RulePolicy {
        @Override
        public void learn(Function<MemoryRule, Outcome> outcomes) {}
    }
}
