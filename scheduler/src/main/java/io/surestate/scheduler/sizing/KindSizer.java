package io.surestate.scheduler.sizing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** The latest samples of one group of one kind of job, and the policy that sizes it. Not thread-safe. */
public final class KindSizer {
    private static final int SAMPLES_MAX = 64;
    private static final int SAMPLES_MIN = 3;

    private final Deque<SizeSample> samples = new ArrayDeque<>(SAMPLES_MIN);
    private final RulePolicy policy;

    public KindSizer(RulePolicy policy) {
        this.policy = policy;
    }

    /**
     * Returns the memory of successive attempts, or empty if too little is known.
     *
     * @param request the requested bytes, or 0
     */
    public Optional<MemorySteps> memory(long request) {
        return comparable(request).map(window -> policy.rule().steps(window, request));
    }

    public void learn(SizeSample sample) {
        long request = sample.requestedBytes();
        comparable(request)
                .ifPresent(window ->
                        policy.learn(rule -> rule.steps(window, request).outcome(sample)));
        if (samples.size() == SAMPLES_MAX) {
            samples.removeFirst();
        }
        samples.addLast(sample);
    }

    /** Users ask for more when they know that the input is larger, so tasks with the same request are the best guide. */
    Optional<SampleWindow> comparable(long request) {
        List<SizeSample> same = new ArrayList<>(samples.size());
        long largestRequest = 0;
        for (SizeSample sample : samples) {
            largestRequest = Math.max(largestRequest, sample.requestedBytes());
            if (sample.requestedBytes() == request) {
                same.add(sample);
            }
        }
        if (same.size() >= SAMPLES_MIN) {
            return Optional.of(new SampleWindow(same));
        }
        boolean unprecedented = largestRequest > 0 && request > largestRequest;
        return samples.size() < SAMPLES_MIN || unprecedented
                ? Optional.empty()
                : Optional.of(new SampleWindow(samples()));
    }

    /** Returns the samples, oldest first. */
    List<SizeSample> samples() {
        return List.copyOf(samples);
    }
}
