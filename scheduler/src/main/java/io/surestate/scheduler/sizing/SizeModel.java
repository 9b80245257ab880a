package io.surestate.scheduler.sizing;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.Task;
import io.surestate.scheduler.learning.JobKind;
import io.surestate.scheduler.learning.JobModel;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps a {@link KindSizer} for each group of each kind of job. When it is full, the tenant with the most kinds loses
 * its oldest. Thread-safe.
 */
public final class SizeModel implements JobModel<SizeModel.Observation> {
    public static final int KINDS_MAX = 5_000;

    /** Only this many groups of a job are learned, so that one job cannot displace many kinds. */
    static final int GROUPS_MAX = 16;

    /** Holds each tenant's sizers in the order of their latest sample. */
    private final Map<String, Map<Key, KindSizer>> kinds = new LinkedHashMap<>();

    private int count;

    private record Key(long kind, String group) {}

    /** The use of one finished job, by the name of the group. */
    public record Observation(JobKind kind, Map<String, SizeSample> groups) {}

    /**
     * What is known about one group.
     *
     * @param samples all samples of its kind, oldest first
     * @param comparable empty if there are too few to size the group
     */
    record History(List<SizeSample> samples, Optional<SampleWindow> comparable, Optional<MemorySteps> memory) {}

    @Override
    public Optional<Observation> observe(Job finished, List<Task> tasks) {
        Map<String, SizeSample> groups = new TreeMap<>();
        finished.getSpec().getGroupsList().stream()
                .limit(GROUPS_MAX)
                .forEach(group ->
                        SizeSample.of(finished, group, tasks).ifPresent(one -> groups.put(group.getName(), one)));
        return groups.isEmpty() ? Optional.empty() : Optional.of(new Observation(JobKind.of(finished), groups));
    }

    @Override
    public synchronized void learn(Observation job) {
        job.groups().forEach((group, sample) -> {
            Map<Key, KindSizer> own = kinds.computeIfAbsent(job.kind().tenant(), tenant -> new LinkedHashMap<>());
            Key key = new Key(job.kind().fingerprint(), group);
            KindSizer sizer = own.remove(key);
            if (sizer == null) {
                sizer = new KindSizer(new FollowTheLeader());
                count++;
            }
            sizer.learn(sample);
            own.put(key, sizer);
            if (count > KINDS_MAX) {
                evict();
            }
        });
    }

    private void evict() {
        String tenant = Collections.max(
                        kinds.entrySet(),
                        Comparator.comparingInt(entry -> entry.getValue().size()))
                .getKey();
        kinds.computeIfPresent(tenant, (name, own) -> {
            own.remove(own.keySet().iterator().next());
            return own.isEmpty() ? null : own;
        });
        count--;
    }

    synchronized History history(JobKind kind, String group, long requestedBytes) {
        KindSizer sizer =
                kinds.getOrDefault(kind.tenant(), Collections.emptyMap()).get(new Key(kind.fingerprint(), group));
        return sizer == null
                ? new History(List.of(), Optional.empty(), Optional.empty())
                : new History(sizer.samples(), sizer.comparable(requestedBytes), sizer.memory(requestedBytes));
    }

    public synchronized int kinds() {
        return count;
    }
}
