package io.surestate.server.subsystem.node.session;

import io.surestate.api.GroupSize;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.DeviceRequest;
import io.surestate.api.v1.Gang;
import io.surestate.api.v1.GangNode;
import io.surestate.api.v1.HcclDevice;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Rank;
import io.surestate.api.v1.Resources;
import io.surestate.api.v1.Task;
import io.surestate.api.v1.TaskGroup;
import io.surestate.api.v1.TaskState;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.JobEntry;
import io.surestate.statemachine.state.NodeEntry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Computes and caches the ranks of each gang's tasks for one state. Leader loop only. */
final class GangRanks {
    private static final int MILLI = 1_000;

    private final ClusterState state;
    private final Segments segments;
    private final PeerLists peerLists = new PeerLists(this);
    private final Map<String, Ranks> known = new HashMap<>();
    private final Map<String, TaskGroup> groups = new HashMap<>();
    private final Map<String, Long> checkpointRequests = new HashMap<>();

    GangRanks(ClusterState state) {
        this.state = state;
        this.segments = new Segments(state);
    }

    PeerLists peerLists() {
        return peerLists;
    }

    Segments segments() {
        return segments;
    }

    ClusterState state() {
        return state;
    }

    /**
     * The members of one gang.
     *
     * @param ranks by position among the job's tasks
     */
    record Ranks(Gang gang, Map<Integer, Rank> ranks) {}

    Ranks of(JobEntry job) {
        return known.computeIfAbsent(job.job().getUid(), uid -> assignRanks(job));
    }

    /** Returns the gang of one that an independent task is to its node. */
    Gang alone(JobEntry job, Task task) {
        GangNode.Builder node = node(task.getNode());
        addTask(node, 0, granted(job.group(task.getGroup()).orElseThrow(), task));
        return Gang.newBuilder()
                .setJobUid(task.getJobUid())
                .setTasks(1)
                .setAttempt(task.getAttempt())
                .addNodes(node)
                .build();
    }

    /** Returns the gang's {@link CheckpointRequests request for a checkpoint}. */
    long checkpointRequest(JobEntry job) {
        return CheckpointRequests.mayBeDue(job.job())
                ? checkpointRequests.computeIfAbsent(job.job().getUid(), uid -> CheckpointRequests.of(state, job))
                : 0;
    }

    /** A group as its tasks see it: the count of an elastic one is that of its present members, and of an independent one its target. */
    TaskGroup group(JobEntry job, String name) {
        return groups.computeIfAbsent(job.job().getUid() + "/" + name, key -> {
            TaskGroup group = job.group(name).orElseThrow();
            if (GroupSize.independent(group)) {
                return group.toBuilder().setCount(GroupSize.target(group)).build();
            }
            return GroupSize.elastic(group)
                    ? group.toBuilder().setCount(members(job, name)).build()
                    : group;
        });
    }

    private static int members(JobEntry job, String group) {
        return Math.toIntExact(job.tasks().stream()
                .filter(task -> task.getGroup().equals(group) && isMember(task))
                .count());
    }

    private Ranks assignRanks(JobEntry job) {
        Map<Integer, Rank> ranks = new HashMap<>();
        Map<String, Integer> nodes = new LinkedHashMap<>();
        List<GangNode.Builder> members = new ArrayList<>();
        int attempt = 0;
        for (int position = 0; position < job.tasks().size(); position++) {
            Task task = job.tasks().get(position);
            if (!isMember(task) || job.isIndependent(task.getGroup())) {
                continue;
            }
            attempt = ranks.isEmpty() ? task.getAttempt() : attempt;
            int node = nodes.computeIfAbsent(task.getNode(), name -> nodes.size());
            if (node == members.size()) {
                members.add(node(task.getNode()));
            }
            ranks.put(
                    position,
                    Rank.newBuilder()
                            .setGlobal(ranks.size())
                            .setLocal(members.get(node).getSlots())
                            .setNode(node)
                            .build());
            addTask(
                    members.get(node),
                    ranks.size() - 1,
                    granted(job.group(task.getGroup()).orElseThrow(), task));
        }
        Gang.Builder gang = Gang.newBuilder()
                .setJobUid(job.job().getUid())
                .setTasks(ranks.size())
                .setMasterPort(job.job().getStatus().getMasterPort())
                .setAttempt(attempt);
        Map<String, List<HcclDevice>> npus = GangNpus.of(state, job);
        members.forEach(member -> gang.addNodes(member.addAllNpus(npus.getOrDefault(member.getName(), List.of()))));
        return new Ranks(gang.build(), ranks);
    }

    /** A task that is or was allocated in this attempt. */
    static boolean isMember(Task task) {
        return task.getState() != TaskState.TASK_STATE_PENDING && !task.getLeaving();
    }

    /** An exclusive task has all cores of its node, and may have more GPUs than it asked for. Compute units name no number. */
    private Resources granted(TaskGroup group, Task task) {
        Optional<NodeEntry> node =
                state.node(task.getNode()).filter(entry -> group.getExclusive() || GrantedGpus.asksForUnits(group));
        if (node.isEmpty()) {
            return group.getResources();
        }
        Resources.Builder granted = group.getResources().toBuilder();
        if (group.getExclusive()) {
            granted.setCpuMillicores(node.get().usage().capacityCoreMilli());
        }
        if (group.getAllDevices() || GrantedGpus.asksForUnits(group)) {
            granted.clearDevices()
                    .addDevicesBuilder()
                    .setKind(DeviceKind.DEVICE_KIND_GPU)
                    .setCount(gpusHeld(node.get(), task));
        }
        return granted.build();
    }

    private static int gpusHeld(NodeEntry node, Task task) {
        return node.allocation(task.getAllocationId())
                .map(held -> GrantedGpus.of(node, held).size())
                .orElse(0);
    }

    private static void addTask(GangNode.Builder node, int rank, Resources resources) {
        int cpus = Math.toIntExact(Math.max(1, (resources.getCpuMillicores() + MILLI - 1) / MILLI));
        int gpus = resources.getDevicesList().stream()
                .filter(request -> request.getKind() == DeviceKind.DEVICE_KIND_GPU)
                .mapToInt(DeviceRequest::getCount)
                .sum();
        node.setSlots(node.getSlots() + 1)
                .addRanks(rank)
                .setCpus(node.getCpus() + cpus)
                .setGpus(node.getGpus() + gpus);
    }

    GangNode.Builder node(String name) {
        NodeSpec spec = state.node(name).map(entry -> entry.node().getSpec()).orElse(NodeSpec.getDefaultInstance());
        String address = spec.getAddress().isEmpty() ? spec.getHostname() : spec.getAddress();
        return GangNode.newBuilder().setName(name).setAddress(address.equals(name) ? "" : address);
    }
}
