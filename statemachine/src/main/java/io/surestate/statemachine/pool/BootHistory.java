package io.surestate.statemachine.pool;

import io.surestate.api.NodePools;
import io.surestate.api.node.AttachConditions;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NodeTemplate;
import io.surestate.api.v1.PoolMember;
import io.surestate.api.v1.Topology;
import io.surestate.statemachine.state.NodeEntry;
import io.surestate.statemachine.state.query.PoolMembers;
import java.util.List;
import java.util.Optional;

/**
 * What the members of one pool have shown when they were on.
 *
 * @param booted the members whose spec is that of a boot
 * @param largest of those
 * @param attested whether the template says so, or any of them was
 * @param believed the template, less what its members have turned out not to have
 */
public record BootHistory(
        NodePool pool, List<NodeEntry> booted, Optional<NodeSpec> largest, boolean attested, NodeTemplate believed) {
    /** One node may be broken. If this many agree and none has ever had more, the template is in doubt. */
    private static final int WITNESSES_MIN = 2;

    /** Unlike a doubt about amounts, that about the model outlasts the stop of its witnesses, so it takes more. */
    private static final int MODEL_WITNESSES_MIN = 3;

    static BootHistory of(NodePool pool, List<NodeEntry> members) {
        List<NodeEntry> booted = members.stream().filter(BootHistory::hasBooted).toList();
        NodeSize seen = new NodeSize(0, 0, 0, 0);
        NodeSize largestSize = seen;
        Optional<NodeSpec> largest = Optional.empty();
        boolean attested = pool.getTemplate().getAttested()
                || members.stream()
                        .anyMatch(entry ->
                                entry.attested() || PoolMembers.member(entry).getAttested());
        int witnesses = 0;
        for (NodeEntry entry : booted) {
            PoolMember member = PoolMembers.member(entry);
            NodeSize size = NodeSize.of(entry.node().getSpec());
            if (largest.isEmpty() || size.compareTo(largestSize) > 0) {
                largest = Optional.of(entry.node().getSpec());
                largestSize = size;
            }
            seen = seen.max(size);
            witnesses += entry.registered() || member.hasFault() ? 1 : 0;
        }
        NodeTemplate template = withModelSeen(pool.getTemplate(), booted);
        return new BootHistory(
                pool, booted, largest, attested, witnesses < WITNESSES_MIN ? template : atMost(template, seen));
    }

    /** With the model of the members' GPUs, if several have booted and none had the template's. */
    private static NodeTemplate withModelSeen(NodeTemplate template, List<NodeEntry> booted) {
        String stated = template.getGpuModel();
        if (stated.isEmpty()) {
            return template;
        }
        String seen = stated;
        int witnesses = 0;
        for (NodeEntry entry : booted) {
            List<String> models = entry.node().getSpec().getDevicesList().stream()
                    .filter(device -> device.getKind() == DeviceKind.DEVICE_KIND_GPU)
                    .map(Device::getModel)
                    .toList();
            if (models.contains(stated)) {
                return template;
            }
            if (!models.isEmpty()) {
                seen = models.get(0);
                witnesses++;
            }
        }
        return witnesses < MODEL_WITNESSES_MIN
                ? template
                : template.toBuilder().setGpuModel(seen).build();
    }

    private static NodeTemplate atMost(NodeTemplate template, NodeSize seen) {
        return template.toBuilder()
                .setGpus(Math.min(template.getGpus(), seen.devices()))
                .setCores(Math.min(template.getCores(), seen.cores()))
                .setMemoryBytes(Math.min(template.getMemoryBytes(), seen.memoryBytes()))
                .setGpuMemoryBytes(Math.min(template.getGpuMemoryBytes(), seen.deviceMemoryBytes()))
                .build();
    }

    static boolean hasBooted(NodeEntry entry) {
        return entry.registered()
                || (PoolMembers.member(entry).getBootMillis() > 0
                        && !PoolMembers.member(entry).getRedescribed())
                || !entry.node().getSpec().getHostname().isEmpty();
    }

    public boolean doubtsTemplate() {
        return !believed.equals(pool.getTemplate());
    }

    /** Whether only a first boot can show if the job could run in the pool. */
    public boolean needsFirstBoot(JobSpec job, NodeSpec member) {
        if (!booted.isEmpty() || !NodePools.admits(job, pool.getName())) {
            return false;
        }
        NodeTemplate template = pool.getTemplate();
        boolean placed = member.getDomainsCount() + template.getDomainsCount() > 0;
        return !NodePools.hasHardware(member)
                || (!placed && namesLevel(job.getTopology()))
                || !job.getImexChannel().isEmpty()
                || job.getGroupsList().stream()
                        .anyMatch(group -> (group.getTrusted() && !attested)
                                || (!placed && namesLevel(group.getTopology()))
                                || (AttachConditions.concern(group.getResources())
                                        && !template.getAttachesPools()
                                        && !member.getAttachesPools()));
    }

    private static boolean namesLevel(Topology topology) {
        return !(topology.getPack() + topology.getWithin() + topology.getSliceLevel()).isEmpty();
    }
}
