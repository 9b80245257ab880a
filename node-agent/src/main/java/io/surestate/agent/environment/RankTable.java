package io.surestate.agent.environment;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.api.v1.Gang;
import io.surestate.api.v1.GangNode;
import io.surestate.api.v1.HcclDevice;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * HCCL's rank table of a gang, which gives each Ascend NPU a rank, in the order of the tasks. Source: the chapter on rank tables of
 * HCCL's manual. Pure.
 *
 * @param servers the gang's nodes that have NPUs
 */
record RankTable(List<GangNode> servers) {
    static final String FILE = "hccl.json";

    private static final Pattern IPV4 = Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}");
    private static final int SERVER_ID_CHARS_MAX = 64;

    /** Empty if the gang has no NPUs, or HCCL would refuse the table. PyTorch then finds its peers through the first rank. */
    static Optional<RankTable> of(Gang gang) {
        return Optional.of(new RankTable(gang.getNodesList().stream()
                        .filter(node -> node.getNpusCount() > 0)
                        .toList()))
                .filter(table -> !table.servers.isEmpty() && table.isValid());
    }

    /** The servers of a SuperPoD must be adjacent, and only those of one SuperPoD reach each other without addresses. */
    private boolean isValid() {
        boolean addressed = npus().noneMatch(npu -> npu.getDeviceIp().isEmpty());
        if (!hasSuperPods()) {
            return addressed || servers.size() == 1;
        }
        long pods = servers.stream().map(RankTable::superPod).distinct().count();
        long changes = IntStream.range(1, servers.size())
                .filter(at -> !superPod(servers.get(at)).equals(superPod(servers.get(at - 1))))
                .count();
        return changes == pods - 1 && (addressed || pods == 1);
    }

    long ranks() {
        return npus().count();
    }

    private Stream<HcclDevice> npus() {
        return servers.stream().flatMap(server -> server.getNpusList().stream());
    }

    private boolean hasSuperPods() {
        return npus().noneMatch(npu ->
                npu.getSuperPodId().isEmpty() || npu.getSuperDeviceId().isEmpty());
    }

    private static String superPod(GangNode server) {
        return server.getNpus(0).getSuperPodId();
    }

    /** All values are strings. */
    String json() {
        boolean superPods = hasSuperPods();
        ObjectNode table = JsonNodeFactory.instance
                .objectNode()
                .put("status", "completed")
                .put("version", superPods ? "1.2" : "1.0")
                .put("server_count", Integer.toString(servers.size()));
        List<String> ids = serverIds();
        Map<String, ArrayNode> pods = new HashMap<>();
        int rank = 0;
        for (int at = 0; at < servers.size(); at++) {
            GangNode node = servers.get(at);
            ObjectNode server = table.withArray("/server_list").addObject().put("server_id", ids.get(at));
            ipAddress(node).ifPresent(address -> server.put("host_ip", address).put("container_ip", address));
            for (HcclDevice npu : node.getNpusList()) {
                addDevice(server, npu, rank++, superPods);
            }
            if (superPods) {
                pods.computeIfAbsent(
                                superPod(node),
                                id -> table.withArray("/super_pod_list")
                                        .addObject()
                                        .put("super_pod_id", id)
                                        .putArray("server_list"))
                        .addObject()
                        .put("server_id", ids.get(at));
            }
        }
        return table + "\n";
    }

    private static void addDevice(ObjectNode server, HcclDevice npu, int rank, boolean superPods) {
        ObjectNode device = server.withArray("/device").addObject();
        device.put("device_id", Integer.toString(npu.getDeviceId()));
        if (superPods) {
            device.put("super_device_id", npu.getSuperDeviceId());
        }
        if (!npu.getDeviceIp().isEmpty()) {
            device.put("device_ip", npu.getDeviceIp());
        }
        device.put("rank_id", Integer.toString(rank));
    }

    /** Launch scripts look their host up by its address, so that is used if each node has its own. */
    private List<String> serverIds() {
        List<String> addresses = servers.stream()
                .flatMap(node -> ipAddress(node).stream())
                .distinct()
                .toList();
        if (addresses.size() == servers.size()) {
            return addresses;
        }
        return IntStream.range(0, servers.size())
                .mapToObj(at -> servers.get(at).getName().length() <= SERVER_ID_CHARS_MAX
                        ? servers.get(at).getName()
                        : "node_" + at)
                .toList();
    }

    private static Optional<String> ipAddress(GangNode node) {
        return Optional.of(RankVariables.address(node)).filter(IPV4.asMatchPredicate());
    }
}
