package io.surestate.statemachine.state;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.ClusterMeta;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Task;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.statemachine.state.value.AllocationStates;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Builds a state from stored entities. Used by one thread, once. */
public final class StateLoader {
    private final TreeMap<String, Job> jobs = new TreeMap<>();
    private final TreeMap<String, List<Task>> tasks = new TreeMap<>();
    private final Map<String, List<Allocation>> allocations = new LinkedHashMap<>();
    private final TreeMap<String, Integer> spares = new TreeMap<>();
    private final TreeMap<String, Integer> nominations = new TreeMap<>();
    private ClusterMeta meta = ClusterMeta.getDefaultInstance();
    private NodeTable nodes = NodeTable.EMPTY;
    private HoldTable holds = HoldTable.EMPTY;
    private ResourceTable resources = ResourceTable.EMPTY;
    private final List<RequestOutcome> outcomes = new ArrayList<>();

    public void add(ClusterMeta stored) {
        meta = stored;
        nodes = nodes.counting(stored.getCountablesList());
    }

    public void add(Job job) {
        jobs.put(job.getUid(), job);
    }

    public void add(Task task) {
        tasks.computeIfAbsent(task.getJobUid(), uid -> new ArrayList<>()).add(task);
    }

    public void add(Node node) {
        nodes = nodes.with(node);
    }

    public void add(Allocation allocation) {
        allocations
                .computeIfAbsent(allocation.getNode(), node -> new ArrayList<>())
                .add(allocation);
        if (AllocationStates.isSpare(allocation)) {
            spares.merge(allocation.getTask().getJobUid(), 1, Integer::sum);
        } else if (AllocationStates.isNomination(allocation)) {
            nominations.merge(allocation.getTask().getJobUid(), 1, Integer::sum);
        }
    }

    public void add(Hold hold) {
        holds = holds.with(hold);
    }

    public void add(Change.ResourcePut stored) {
        resources = resources.with(stored.kind(), stored.name(), stored.object());
    }

    public void add(RequestOutcome outcome) {
        outcomes.add(OutcomeReferences.inHeap(outcome));
    }

    public ClusterState build(long revision, long term) {
        allocations.forEach((node, stored) -> nodes = nodes.withLoaded(node, stored));
        JobTable table = JobTable.EMPTY;
        JobIndex index = JobIndex.of(jobs.values());
        for (Job job : jobs.values()) {
            table = table.with(
                    JobEntry.loaded(job, tasks.getOrDefault(job.getUid(), List.of()))
                            .withSpares(spares.getOrDefault(job.getUid(), 0))
                            .withNominations(nominations.getOrDefault(job.getUid(), 0)),
                    index);
        }
        FootprintTable footprints = FootprintTable.EMPTY;
        for (JobEntry entry : table.byUid().values()) {
            footprints = footprints.with(entry);
        }
        ClusterState state = new ClusterState(
                revision,
                term,
                meta,
                table,
                nodes,
                holds,
                RequestTable.of(outcomes),
                resources,
                DomainTable.of(resources, nodes.byName().values(), table.byUid().values()),
                QuotaTable.DISABLED,
                footprints);
        return state.with(QuotaTable.of(state));
    }
}
