package io.surestate.agent.segment;

import io.surestate.api.limits.SegmentLimits;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the addresses from which this node's tasks can reach other nodes. */
public final class NodeAddresses {
    private static final Logger LOG = LoggerFactory.getLogger(NodeAddresses.class);

    private NodeAddresses() {}

    /** Sorted, without loopback and link-local ones. */
    public static List<String> find() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
                    .map(NodeAddresses::text)
                    .distinct()
                    .sorted()
                    .limit(SegmentLimits.ADDRESSES_PER_NODE_MAX)
                    .toList();
        } catch (SocketException e) {
            LOG.warn("Cannot list this node's addresses, so isolated jobs cannot reach it: {}", e.toString());
            return List.of();
        }
    }

    /** Without the zone. */
    static String text(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }
}
