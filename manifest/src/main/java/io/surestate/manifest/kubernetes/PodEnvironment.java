package io.surestate.manifest.kubernetes;

import io.surestate.api.Names;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.v1.SecretRef;
import io.surestate.api.v1.TaskGroup;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.YamlField;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates one container's variables and command, with their {@code $(NAME)} references. A value that only the node knows is kept as the
 * name of a task variable between two NULs, and a shell fills it in at the start.
 */
final class PodEnvironment {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\(([\\w.-]+)\\)");
    private static final String MARK = "\0";
    private static final String INDEX = "JOB_COMPLETION_INDEX";

    private final ImportReport report;
    private final Map<String, YamlField> configMaps;
    private final String jobName;
    private final Map<String, String> variables = new TreeMap<>(Map.of(INDEX, deferred(INDEX)));
    private final Map<String, SecretRef> secrets = new TreeMap<>();
    private long substitutedChars;

    PodEnvironment(ImportReport report, Map<String, YamlField> configMaps, String jobName) {
        this.report = report;
        this.configMaps = configMaps;
        this.jobName = jobName;
    }

    void translate(YamlField container, TaskGroup.Builder group) {
        container.get("envFrom").items().forEach(this::addAll);
        container.get("env").items().forEach(this::add);
        List<String> words = Stream.of("command", "args")
                .flatMap(key -> container.get(key).items().stream())
                .map(this::expand)
                .toList();
        variables.remove(INDEX, deferred(INDEX));
        StringBuilder exports = new StringBuilder();
        variables.forEach((name, value) -> {
            Names.envNameProblem("env", name).ifPresent(problem -> {
                throw new ManifestException(container.describe(problem));
            });
            if (secrets.containsKey(name)) {
                group.addSecrets(secrets.get(name));
            } else if (value.contains(MARK)) {
                exports.append("export " + name + "=" + shellWord(value) + "; ");
            } else {
                group.addEnvBuilder().setName(name).setValue(value);
            }
        });
        if (exports.isEmpty() && words.stream().noneMatch(word -> word.contains(MARK))) {
            group.addAllCommand(words);
        } else if (group.getImageEntrypoint()) {
            report.refuse(container
                    .get("command")
                    .invalid("a command, to pass on a fieldRef, a reference to a secret or $(" + INDEX + ")"));
        } else {
            group.addAllCommand(List.of(
                    "sh",
                    "-c",
                    exports + "exec "
                            + words.stream().map(PodEnvironment::shellWord).collect(Collectors.joining(" "))));
        }
    }

    private void addAll(YamlField source) {
        String prefix = source.get("prefix").text();
        source.ignore("secretRef").forEach(this::refuseSecret);
        configMap(source.get("configMapRef"))
                .ifPresent(data -> data.entries().forEach((key, value) -> variables.put(prefix + key, literal(value))));
    }

    private void add(YamlField variable) {
        String name = variable.get("name").text();
        YamlField from = variable.get("valueFrom");
        if (secrets.containsKey(name)) {
            report.refuse(variable.get("name").invalid("a name that no secretKeyRef has"));
        }
        if (from.get("secretKeyRef").isSet()) {
            addSecret(name, from.get("secretKeyRef"));
        } else if (!from.isSet()) {
            variables.put(name, expand(variable.get("value")));
        } else if (from.get("fieldRef").isSet()) {
            variables.put(name, podField(from.get("fieldRef")));
        }
        YamlField reference = from.get("configMapKeyRef");
        configMap(reference).map(data -> data.get(reference.get("key").text())).ifPresent(value -> {
            if (value.exists()) {
                variables.put(name, literal(value));
            } else if (!reference.get("optional").flag()) {
                throw reference.get("key").invalid("a key of that ConfigMap");
            }
        });
    }

    private void addSecret(String variable, YamlField reference) {
        if (reference.get("key").text().isEmpty()) {
            report.refuse(reference.get("key").invalid("a key of that Secret"));
        }
        secrets.put(
                variable,
                SecretRef.newBuilder()
                        .setName(reference.get("name").text())
                        .setKey(reference.get("key").text())
                        .setOptional(reference.get("optional").flag())
                        .setEnv(variable)
                        .build());
        variables.put(variable, deferred(variable));
    }

    /** Only the servers know a secret's keys. */
    private void refuseSecret(YamlField reference) {
        if (reference.get("optional").flag()) {
            report.warn(reference, "no counterpart; ignored");
        } else {
            report.refuse(reference, "a variable with a secretKeyRef for each key");
        }
    }

    private Optional<YamlField> configMap(YamlField reference) {
        if (!reference.isSet()) {
            return Optional.empty();
        }
        reference.ignore();
        Optional<YamlField> data =
                Optional.ofNullable(configMaps.get(reference.get("name").text()));
        if (data.isEmpty() && !reference.get("optional").flag()) {
            report.refuse(reference.get("name").invalid("a ConfigMap in the same file or directory"));
        }
        return data;
    }

    private String podField(YamlField reference) {
        reference.ignore("apiVersion");
        return switch (reference.get("fieldPath").text().replace("batch.kubernetes.io/", "")) {
            case "metadata.name" -> jobName + "-" + deferred(INDEX);
            case "metadata.namespace" -> deferred("SURESTATE_TENANT");
            case "spec.nodeName" -> deferred("SURESTATE_NODE");
            case "metadata.labels['job-name']" -> jobName;
            case "metadata.annotations['job-completion-index']", "metadata.labels['job-completion-index']" ->
                deferred(INDEX);
            default -> {
                report.refuse(
                        reference.get("fieldPath"),
                        "metadata.name, metadata.namespace, spec.nodeName, the job's name or the completion index; for an address, $MASTER_ADDR or hostname in the command");
                yield "";
            }
        };
    }

    /** As in Kubernetes, unknown references stay and {@code $$} is one dollar sign. */
    private String expand(YamlField field) {
        return REFERENCE.matcher(literal(field)).replaceAll(match -> {
            String value = match.group(1) == null ? "$" : variables.getOrDefault(match.group(1), match.group());
            substitutedChars += value.length();
            if (substitutedChars > JobLimits.ENV_CHARS_MAX) {
                throw field.invalid("references to at most " + JobLimits.ENV_CHARS_MAX + " characters in total");
            }
            return Matcher.quoteReplacement(value);
        });
    }

    private static String literal(YamlField field) {
        if (field.text().contains(MARK)) {
            throw field.invalid("text without NUL");
        }
        return field.text();
    }

    private static String deferred(String variable) {
        return MARK + variable + MARK;
    }

    private static String shellWord(String value) {
        return "'" + value.replace("'", "'\\''").replaceAll("\0(\\w+)\0", "'\"\\$$1\"'") + "'";
    }
}
