package io.surestate.tls;

import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.util.List;

/** Names those who must accept a host's new certificates. The methods may block. */
public interface TlsPeers {
    /** Returns the client ports of the servers, without this host's own. */
    List<InetSocketAddress> servers();

    /** Returns the host names under which the cluster knows this server. */
    default List<String> ownHosts() {
        return List.of();
    }

    /** Returns a sample of the connected agents, for a server. It throws a {@link TlsException} while they are reconnecting. */
    default List<Agent> agents() {
        return List.of();
    }

    /**
     * Holds what an agent would use for its next connection.
     *
     * @param host is the name under which it has dialed the leader
     */
    record Agent(List<X509Certificate> chain, List<X509Certificate> authorities, String host) {}
}
