package io.surestate.cli.resource;

import io.surestate.api.v1.ChangeResourcesResponse;
import io.surestate.api.v1.ResourceAction;
import io.surestate.api.v1.ResourceResult;
import io.surestate.command.output.Printer;
import io.surestate.manifest.dialect.EnumNames;
import java.util.Locale;
import java.util.stream.Collectors;

/** Prints what a command did to each object. */
final class ResourceResults {
    private ResourceResults() {}

    static void print(Printer printer, ChangeResourcesResponse response) {
        printer.messages(
                "results",
                response.getResultsList(),
                ResourceResults::path,
                () -> response.getResultsList().stream()
                        .map(result -> path(result) + " " + verb(result) + "\n")
                        .collect(Collectors.joining()));
    }

    private static String path(ResourceResult result) {
        return result.getKind() + "/" + result.getName();
    }

    private static String verb(ResourceResult result) {
        return result.getKind().equals("token") && result.getAction() == ResourceAction.RESOURCE_ACTION_DELETED
                ? "revoked"
                : EnumNames.shortName(result.getAction().getValueDescriptor()).toLowerCase(Locale.ROOT);
    }
}
