package io.surestate.cli.resource;

import io.surestate.api.ConfigResources;
import io.surestate.api.v1.ConfigurationGrpc;
import io.surestate.api.v1.DiffResourcesRequest;
import io.surestate.api.v1.ResourceDiff;
import io.surestate.command.CliContext;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.OutputOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Shows what {@code ssctl apply} would change ({@code ssctl diff}). */
@Command(
        description =
                "Show what ssctl apply would change, or why it would be refused. Prints nothing if the cluster matches the files.",
        footer = {"", "Example:", "  ssctl diff -f config/"})
public final class ResourceDiffCommand extends ClusterCommand {
    @Option(
            names = {"-f", "--file"},
            paramLabel = "PATH",
            required = true,
            description = ResourceFiles.OPTION)
    private List<String> files = new ArrayList<>();

    @Option(names = "--exit-code", description = "Exit with 5 if something would change.")
    private boolean exitCode;

    @Mixin
    private final OutputOption output = new OutputOption();

    public ResourceDiffCommand(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        DiffResourcesRequest request = DiffResourcesRequest.newBuilder()
                .addAllResources(ResourceFiles.read(files, context.in(), session))
                .build();
        List<ResourceDiff> diffs = session.call(ConfigurationGrpc.getDiffResourcesMethod(), request)
                .getDiffsList();
        printer(output)
                .messages(
                        "diffs",
                        diffs,
                        diff -> ConfigResources.path(diff.getAfter()),
                        () -> diffs.stream().map(ResourceDiffCommand::text).collect(Collectors.joining()));
        return exitCode && !diffs.isEmpty() ? ExitCode.DIFFERENT : ExitCode.DONE;
    }

    private static String text(ResourceDiff diff) {
        StringBuilder text =
                new StringBuilder(ConfigResources.path(diff.getAfter())).append(diff.hasBefore() ? "\n" : " (new)\n");
        Map<String, String> before = ResourceFields.of(diff.getBefore());
        Map<String, String> after = ResourceFields.of(diff.getAfter());
        Stream.concat(after.keySet().stream(), before.keySet().stream())
                .distinct()
                .filter(key -> !Objects.equals(before.get(key), after.get(key)))
                .forEach(key -> text.append(line("-", key, before)).append(line("+", key, after)));
        return text.toString();
    }

    private static String line(String sign, String key, Map<String, String> fields) {
        return fields.containsKey(key) ? sign + " " + key + ": " + fields.get(key) + "\n" : "";
    }
}
