package io.surestate.agent.power;

import io.surestate.api.CpuFrequency;
import io.surestate.api.PowerDraw;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.CoreShare;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Device;
import io.surestate.api.v1.NodeSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The limits that a node's tasks need. Immutable.
 *
 * @param values by id
 * @param capsOf by allocation: the ids on which its charge to a budget depends
 */
record WantedLimits(Map<String, Long> values, Map<String, Set<String>> capsOf) {
    static WantedLimits of(NodeSpec node, Map<String, Limit> originals, List<DesiredTask> tasks) {
        Map<String, Long> values = new TreeMap<>();
        Map<String, Set<String>> capsOf = new TreeMap<>();
        Map<String, Limit> packages = node.getPower().getCpuMinWatts() == 0 ? Map.of() : packages(originals);
        for (DesiredTask task : tasks) {
            Allocation allocation = task.getAllocation();
            PowerDraw draw = new PowerDraw(node, allocation.getClaim());
            long cap = allocation.hasPowerCap() ? allocation.getPowerCap().getWatts() : Long.MAX_VALUE;
            Set<String> ids = new TreeSet<>(packages.keySet());
            Map<Integer, Long> devices = draw.deviceWatts(cap);
            for (Device device : node.getDevicesList()) {
                Optional.ofNullable(devices.get(device.getOrdinal())).ifPresent(watts -> {
                    values.put(Limit.GPU + device.getHardwareId(), watts);
                    ids.add(Limit.GPU + device.getHardwareId());
                });
            }
            for (String id : packages.keySet()) {
                values.putIfAbsent(id, Math.max(1, node.getPower().getCpuMinWatts() / packages.size()));
                values.merge(
                        id,
                        (long) (draw.cpuWatts(cap) * shareOn(id, packages.keySet(), node, allocation.getClaim())),
                        Long::sum);
            }
            frequencies(task, originals, values);
            capsOf.put(allocation.getId(), ids);
        }
        values.replaceAll((id, value) ->
                Math.min(value, originals.getOrDefault(id, new Limit(0, value)).value()));
        return new WantedLimits(values, capsOf);
    }

    static Map<String, Limit> packages(Map<String, Limit> all) {
        Map<String, Limit> packages = new TreeMap<>(all);
        packages.keySet().removeIf(id -> !id.startsWith(Limit.PACKAGE));
        return packages;
    }

    /** The part of a claim's cores that is in a package; equal parts if sockets and packages do not correspond. */
    private static double shareOn(String id, Set<String> packages, NodeSpec node, Claim claim) {
        long all = 0;
        long here = 0;
        for (CoreShare core : claim.getCoresList()) {
            String own = node.getNumaList().stream()
                    .filter(numa -> numa.getCoreIdsList().contains(core.getCoreId()))
                    .map(numa -> Limit.PACKAGE + numa.getSocket())
                    .findFirst()
                    .orElse("");
            if (!packages.contains(own)) {
                return 1.0 / packages.size();
            }
            all += core.getMilli();
            here += own.equals(id) ? core.getMilli() : 0;
        }
        return all == 0 ? 0 : (double) here / all;
    }

    /** Only of whole cores, which no other task runs on. */
    private static void frequencies(DesiredTask task, Map<String, Limit> originals, Map<String, Long> values) {
        String frequency = task.getGroup().getResources().getCpuFrequency();
        for (CoreShare core : task.getAllocation().getClaim().getCoresList()) {
            Limit range = originals.get(Limit.CORE + core.getCoreId());
            if (!frequency.isEmpty() && range != null && core.getMilli() == 1_000) {
                values.put(
                        Limit.CORE + core.getCoreId(),
                        CpuFrequency.kilohertz(frequency, range.lowest(), range.value()));
            }
        }
    }
}
