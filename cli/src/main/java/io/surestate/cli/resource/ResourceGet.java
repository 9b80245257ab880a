package io.surestate.cli.resource;

import io.surestate.api.ConfigResources;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.GetResourceRequest;
import io.surestate.api.v1.ListResourcesRequest;
import io.surestate.api.v1.ResourceRef;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import io.surestate.command.output.OutputOption;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Shows objects ({@code ssctl get}). */
@Command(
        description = "Show jobs, nodes, tenants or any other objects.",
        footer = {
            "",
            "For resource kinds such as tenants, ssctl apply reads what -o yaml prints. Jobs, nodes, allocations, holds and servers take the options of their own commands instead; see for example ssctl get jobs --help.",
            "",
            "Examples:",
            "  ssctl get jobs --all",
            "  ssctl get node gpu-1",
            "  ssctl get tenants",
            "  ssctl get tenant vision -o yaml",
            "  ssctl get -o yaml > cluster.yaml"
        })
public final class ResourceGet extends ClusterCommand {
    private static final int FIELDS_CHARS_MAX = 120;

    @Parameters(
            paramLabel = "KIND NAME",
            arity = "0..*",
            description =
                    "A kind, with or without names, or each object as KIND/NAME. Default: all objects of resource kinds that you may read.")
    private List<String> words = new ArrayList<>();

    @Mixin
    private final OutputOption output = new OutputOption();

    public ResourceGet(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        List<ResourceRef> named = ObjectNames.references(words);
        List<ConfigResource> found = named.isEmpty()
                ? list(session)
                : named.stream().map(reference -> get(session, reference)).toList();
        if (named.size() == 1) {
            printer(output)
                    .one(
                            Resource.of(ConfigResources.path(found.get(0)), found.get(0)),
                            () -> details(session, found.get(0)));
        } else {
            printer(output)
                    .messages("resources", found, ConfigResources::path, () -> table(session, found, FIELDS_CHARS_MAX));
        }
        return ExitCode.DONE;
    }

    private List<ConfigResource> list(Session session) {
        ListResourcesRequest request = ListResourcesRequest.newBuilder()
                .addAllKinds(words.stream().map(KindName::of).toList())
                .setAllKinds(true)
                .build();
        return known(KindName.explained(
                                request.getKindsList(),
                                () -> session.call(ConfigurationGrpc.getListResourcesMethod(), request))
                        .getResourcesList())
                .stream()
                .filter(resource ->
                        !resource.hasService() || ServiceTable.isShown(resource.getService(), session.tenant()))
                .toList();
    }

    private ConfigResource get(Session session, ResourceRef reference) {
        GetResourceRequest request = GetResourceRequest.newBuilder()
                .setKind(reference.getKind())
                .setName(reference.getName())
                .setTenant(session.tenant())
                .build();
        return known(List.of(KindName.explained(
                                List.of(request.getKind()),
                                () -> session.call(ConfigurationGrpc.getGetResourceMethod(), request))
                        .getResource()))
                .get(0);
    }

    /** A file without them would look complete. */
    private static List<ConfigResource> known(List<ConfigResource> resources) {
        if (resources.stream().map(ConfigResources::kind).anyMatch(String::isEmpty)) {
            throw CliException.usage(
                    "KIND: the cluster has objects of a kind that this ssctl does not know (expected: a newer ssctl, or one of "
                            + String.join(", ", ConfigResources.kinds()) + ")");
        }
        return resources;
    }

    private static String details(Session session, ConfigResource resource) {
        if (resource.hasMaintenance()) {
            return new MaintenanceTable(Ages.of(session.status())).details(resource.getMaintenance());
        }
        return resource.hasService()
                ? ServiceTable.details(resource.getService())
                : table(session, List.of(resource), Integer.MAX_VALUE);
    }

    private static String table(Session session, List<ConfigResource> resources, int charsMax) {
        if (!resources.isEmpty() && resources.stream().allMatch(ConfigResource::hasMaintenance)) {
            return new MaintenanceTable(Ages.of(session.status()))
                    .of(resources.stream().map(ConfigResource::getMaintenance).toList());
        }
        if (!resources.isEmpty() && resources.stream().allMatch(ConfigResource::hasPool)) {
            return PoolTable.of(resources.stream().map(ConfigResource::getPool).toList());
        }
        if (!resources.isEmpty() && resources.stream().allMatch(ConfigResource::hasService)) {
            return ServiceTable.of(
                    resources.stream().map(ConfigResource::getService).toList());
        }
        Table table = new Table("KIND", "NAME", "FIELDS");
        for (ConfigResource resource : resources) {
            String fields = ResourceFields.line(resource);
            table.row(
                    ConfigResources.kind(resource),
                    ConfigResources.name(resource),
                    fields.length() > charsMax ? fields.substring(0, charsMax) + "..." : fields);
        }
        return table.toString();
    }
}
