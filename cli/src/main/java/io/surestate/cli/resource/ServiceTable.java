package io.surestate.cli.resource;

import io.surestate.api.Roles;
import io.surestate.api.v1.Replica;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.ServiceStatus;
import io.surestate.command.output.Table;
import io.surestate.manifest.dialect.EnumNames;
import java.util.List;
import java.util.stream.Stream;

/** Formats services as tables. */
public final class ServiceTable {
    private ServiceTable() {}

    /** One row each, with the tenant if there are several. */
    public static String of(List<Service> services) {
        int skipped = services.stream().map(Service::getTenant).distinct().count() > 1 ? 0 : 1;
        Table table = new Table(Stream.of("TENANT", "NAME", "READY", "VERSION", "ROLLOUT", "OWNER", "MESSAGE")
                .skip(skipped)
                .toArray(String[]::new));
        for (Service service : services) {
            ServiceStatus status = service.getStatus();
            table.row(Stream.of(
                            service.getTenant(),
                            service.getName(),
                            status.getReady() + "/" + status.getDesired(),
                            Long.toString(status.getVersion()),
                            rollout(status),
                            service.getPrincipal().equals(Roles.ANONYMOUS) ? "" : service.getPrincipal(),
                            status.getMessage())
                    .skip(skipped)
                    .toArray());
        }
        return table.toString();
    }

    /** The row of one service, its replicas and its last failure. */
    public static String details(Service service) {
        ServiceStatus status = service.getStatus();
        Table replicas = new Table("REPLICA", "VERSION", "STATE", "NODE", "ENDPOINT", "MESSAGE");
        for (Replica replica : status.getReplicasList()) {
            replicas.row(
                    replica.getName(),
                    replica.getVersion(),
                    EnumNames.shortName(replica.getState().getValueDescriptor()),
                    replica.getNode(),
                    replica.getEndpoint(),
                    replica.getMessage());
        }
        return of(List.of(service))
                + (status.getReplicasCount() == 0 ? "" : "\n" + replicas)
                + (status.getLastFailure().isEmpty() ? "" : "\nLast failure: " + status.getLastFailure() + "\n");
    }

    /** Whether {@code --tenant}, which may be empty, leaves a service in a list. */
    public static boolean isShown(Service service, String tenant) {
        return tenant.isEmpty() || tenant.equals(service.getTenant());
    }

    public static String rollout(ServiceStatus status) {
        return EnumNames.shortName(status.getRollout().getValueDescriptor());
    }
}
