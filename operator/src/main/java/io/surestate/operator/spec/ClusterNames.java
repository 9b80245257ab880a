package io.surestate.operator.spec;

import io.surestate.operator.kube.Digest;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The names of one cluster's objects and hosts.
 *
 * @param domain the DNS domain of the Kubernetes cluster
 */
public record ClusterNames(String cluster, String namespace, String domain) {
    public static final int CLIENT_PORT = 7300;
    public static final int PEER_PORT = 7301;

    private static final int LABEL_CHARS_MAX = 63;

    /** The StatefulSet of the servers, their headless Service, and the Secret with their keys. */
    public String servers() {
        return cluster + "-server";
    }

    /** The pod of a server, which is also its id. */
    public String server(int ordinal) {
        return servers() + "-" + ordinal;
    }

    /** The PersistentVolumeClaim of a server. */
    public String claim(int ordinal) {
        return "data-" + server(ordinal);
    }

    /** The DNS name of a server's pod. */
    public String host(String pod) {
        return pod + "." + servers() + "." + namespace + ".svc." + domain;
    }

    public String clientAddress(int ordinal) {
        return host(server(ordinal)) + ":" + CLIENT_PORT;
    }

    /** What agents and clients dial. Any quorum includes one of them, so scaling restarts no agent. */
    public List<String> endpoints() {
        return IntStream.range(0, 3).mapToObj(this::clientAddress).toList();
    }

    /** The names under which the Service for clients is reached. */
    public List<String> serviceHosts() {
        String service = cluster + "." + namespace + ".svc";
        return List.of(cluster, cluster + "." + namespace, service, service + "." + domain);
    }

    public String authority() {
        return cluster + "-authority";
    }

    public String admin() {
        return cluster + "-admin";
    }

    /** The Secret with the operator's own certificate. */
    public String operator() {
        return cluster + "-operator";
    }

    /** The DaemonSet and the Secret of a node's agent. It is short enough for a label. */
    public String agent(String node) {
        String name = cluster + "-agent-" + node.replace('.', '-');
        if (name.length() <= LABEL_CHARS_MAX && !node.contains(".")) {
            return name;
        }
        String digest = Digest.shortOf(node);
        return name.substring(0, Math.min(name.length(), LABEL_CHARS_MAX - digest.length())) + digest;
    }
}
