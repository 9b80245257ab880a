package io.surestate.api;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceOrBuilder;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.api.v1.ServiceVersion;
import java.util.Optional;
import java.util.stream.Stream;

/** The names, versions and probed tasks of services. Pure. */
public final class Services {
    private static final char SEPARATOR = '/';

    /** The annotation of a template that {@code ssctl service rollout --restart} changes. */
    public static final String RESTARTED = "surestate.io/restarted";

    /** As a value of {@link #RESTARTED}, it removes the annotation, which a template without it would keep. */
    public static final String NOT_RESTARTED = "never";

    private Services() {}

    /** What identifies a service in the cluster: {@code TENANT/NAME}, or only the name while it has no tenant. */
    public static String key(ServiceOrBuilder service) {
        return service.getTenant().isEmpty() ? service.getName() : key(service.getTenant(), service.getName());
    }

    public static String key(String tenant, String name) {
        return tenant + SEPARATOR + name;
    }

    /** The key of a replica's service. */
    public static String keyOf(Job replica) {
        return key(replica.getTenant(), replica.getReplicaOf().getService());
    }

    /** The tenant in a key, if it has one. */
    public static Optional<String> tenantOf(String key) {
        int at = key.indexOf(SEPARATOR);
        return at < 0 ? Optional.empty() : Optional.of(key.substring(0, at));
    }

    /** The name in a key. */
    public static String nameOf(String key) {
        return key.substring(key.indexOf(SEPARATOR) + 1);
    }

    /** The version that the spec describes. */
    public static ServiceVersion version(Service service) {
        return ServiceVersion.newBuilder()
                .setNumber(service.getStatus().getVersion())
                .setTemplate(service.getTemplate())
                .setPort(service.getPort())
                .setReadiness(service.getReadiness())
                .setPrincipal(service.getPrincipal())
                .setLogin(service.getLogin())
                .build();
    }

    /** Whether the spec describes this version. */
    public static boolean describes(Service service, ServiceVersion version) {
        return service.getTemplate().equals(version.getTemplate())
                && service.getPort().equals(version.getPort())
                && service.getReadiness().equals(version.getReadiness());
    }

    /** Whether the spec describes this version, except perhaps for a restart. Apply calls this. */
    public static boolean restarts(Service service, ServiceVersion version) {
        return describes(
                service.toBuilder()
                        .setTemplate(withoutRestart(service.getTemplate()))
                        .build(),
                version.toBuilder()
                        .setTemplate(withoutRestart(version.getTemplate()))
                        .build());
    }

    /** Returns the value of the annotation {@link #RESTARTED}. */
    public static Optional<String> restarted(JobSpec template) {
        return template.getAnnotationsList().stream()
                .filter(note -> note.getKey().equals(RESTARTED))
                .map(note -> note.getValue())
                .findFirst();
    }

    public static JobSpec withoutRestart(JobSpec template) {
        return template.toBuilder()
                .clearAnnotations()
                .addAllAnnotations(template.getAnnotationsList().stream()
                        .filter(note -> !note.getKey().equals(RESTARTED))
                        .toList())
                .build();
    }

    /** The version to go back to: during a rollout the stable one, and otherwise the one before it. */
    public static Optional<ServiceVersion> undoTarget(Service service) {
        ServiceStatus status = service.getStatus();
        return Optional.of(
                        status.getStable().getNumber() == status.getVersion()
                                ? status.getPrevious()
                                : status.getStable())
                .filter(version -> version.getNumber() != 0);
    }

    /** The group whose task 0 is probed. */
    public static String probedGroup(Job replica) {
        String named = replica.getReplicaOf().getReadiness().getGroup();
        return named.isEmpty() ? replica.getSpec().getGroups(0).getName() : named;
    }

    /** The number of a named port of a replica's allocation, with the empty name for the one that takes requests; 0 = it has none. */
    public static int portNumber(Job replica, Allocation allocation, String name) {
        int at = replica.getSpec()
                .getPortsList()
                .indexOf(name.isEmpty() ? replica.getReplicaOf().getPort() : name);
        return at < 0 || allocation.getFirstPort() == 0 ? 0 : allocation.getFirstPort() + at;
    }

    /** The address at which routers and the probe reach a node. */
    public static String host(Node node) {
        return Stream.of(node.getSpec().getAddress(), node.getSpec().getHostname())
                .filter(host -> host.matches("[A-Za-z0-9._:-]+"))
                .findFirst()
                .orElse(node.getName());
    }

    /** {@code HOST:PORT}, with an IPv6 address in brackets. */
    public static String endpoint(String host, int port) {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
