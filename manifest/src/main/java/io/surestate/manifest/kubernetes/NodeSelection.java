package io.surestate.manifest.kubernetes;

import io.surestate.manifest.dialect.YamlField;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Translates a pod's node name, node selector and required node affinity. */
record NodeSelection(ImportReport report) {
    List<String> of(YamlField pod) {
        List<String> conditions = new ArrayList<>();
        if (!pod.get("nodeName").text().isEmpty()) {
            conditions.add("name=" + pod.get("nodeName").text());
        }
        pod.get("nodeSelector").entries().forEach((key, value) -> conditions.add(label(key) + "=" + value.text()));
        YamlField affinity = pod.get("affinity").get("nodeAffinity");
        for (String kind : List.of("nodeAffinity", "podAffinity", "podAntiAffinity")) {
            report.ignore(pod.get("affinity").get(kind), "preferredDuringSchedulingIgnoredDuringExecution");
        }
        List<YamlField> terms = affinity.get("requiredDuringSchedulingIgnoredDuringExecution")
                .get("nodeSelectorTerms")
                .items();
        terms.stream().skip(1).forEach(term -> report.refuse(term, "one term"));
        terms.stream()
                .limit(1)
                .flatMap(term -> term.get("matchExpressions").items().stream())
                .forEach(expression -> conditions.addAll(conditions(expression)));
        // Every node runs Linux.
        conditions.removeIf(condition -> condition.endsWith("kubernetes.io/os=linux"));
        return conditions;
    }

    private static List<String> conditions(YamlField expression) {
        String key = label(expression.get("key").text());
        List<String> values = expression.get("values").texts();
        return switch (expression.get("operator").text()) {
            case "In" -> List.of(values.stream().map(value -> key + "=" + value).collect(Collectors.joining("|")));
            case "NotIn" -> values.stream().map(value -> key + "!=" + value).toList();
            case "Exists" -> List.of(key);
            case "DoesNotExist" -> List.of("!" + key);
            default -> throw expression.get("operator").invalid("In, NotIn, Exists or DoesNotExist");
        };
    }

    private static String label(String key) {
        return key.equals("kubernetes.io/hostname") ? "name" : key;
    }
}
