package io.surestate.cli.resource;

import io.surestate.api.ConfigResources;
import io.surestate.api.Names;
import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.DiffResourcesRequest;
import io.surestate.api.v1.ResourceDiff;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Asks what {@code ssctl apply} would change, and words the answer. */
public final class ResourceDiffs {

    public static final String FILE_OPTION = ResourceFiles.OPTION;
    public static final String REPLACE_OPTION = ResourceMerge.REPLACE_OPTION;

    private ResourceDiffs() {}

    /** Also prints which stored values would be kept. */
    public static List<ResourceDiff> of(List<String> files, CliContext context, Session session, boolean replace) {
        ResourceMerge merge =
                new ResourceMerge(session, ResourceFiles.withKeys(files, context, session, true), replace, false);
        merge.printNotes(context);
        return of(merge.resources(), session);
    }

    static List<ResourceDiff> of(List<ConfigResource> resources, Session session) {
        DiffResourcesRequest request =
                DiffResourcesRequest.newBuilder().addAllResources(resources).build();
        return session.call(ConfigurationGrpc.getDiffResourcesMethod(), request).getDiffsList();
    }

    public static String text(List<ResourceDiff> diffs) {
        return diffs.stream().map(ResourceDiffs::text).collect(Collectors.joining());
    }

    private static String text(ResourceDiff diff) {
        StringBuilder text =
                new StringBuilder(ConfigResources.path(diff.getAfter())).append(diff.hasBefore() ? "\n" : " (new)\n");
        Map<String, String> before = ResourceFields.of(diff.getBefore());
        Map<String, String> after = ResourceFields.of(diff.getAfter());
        Stream.concat(after.keySet().stream(), before.keySet().stream())
                .distinct()
                // New settings are pending only until the leader has put them into effect.
                .filter(key -> !(diff.getAfter().hasSettings() && key.equals("pending")))
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .forEach(key -> text.append(line("-", key, before)).append(line("+", key, after)));
        return text.toString();
    }

    private static String line(String sign, String key, Map<String, String> fields) {
        return fields.containsKey(key) ? sign + " " + key + ": " + Names.printable(fields.get(key)) + "\n" : "";
    }
}
