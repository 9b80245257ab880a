package io.surestate.manifest.kubernetes;

import io.surestate.api.v1.Job;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.YamlField;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Translates the Kubernetes Jobs of one or more files. Not thread-safe. */
public final class KubernetesImport {
    private final ImportOptions options;
    private final ImportReport report;
    private final List<YamlField> jobs = new ArrayList<>();
    private final Map<String, YamlField> configMaps = new HashMap<>();
    private final Set<RegistryImage> images = new LinkedHashSet<>();

    public KubernetesImport(ImportOptions options, Consumer<String> warnings) {
        this.options = options;
        this.report = new ImportReport(warnings);
    }

    /** Whether the text holds Kubernetes objects, and not a Surestate job. */
    public static boolean recognizes(String text) {
        try {
            return text.contains("apiVersion")
                    && YamlField.documents("", text).stream()
                            .anyMatch(document -> document.get("apiVersion").exists());
        } catch (ManifestException malformed) {
            return text.lines().anyMatch(line -> line.startsWith("apiVersion:"));
        }
    }

    public void add(String source, String text) {
        for (YamlField document : YamlField.documents(source, text)) {
            boolean list = document.get("kind").text().equals("List");
            (list ? document.get("items").items() : List.of(document)).forEach(this::addObject);
        }
    }

    private void addObject(YamlField object) {
        YamlField kind = object.get("kind");
        switch (kind.text()) {
            case "Job" -> jobs.add(object);
            case "ConfigMap" ->
                configMaps.put(object.get("metadata").get("name").text(), object.get("data"));
            case "" -> throw kind.invalid("Job");
            default -> report.warn(kind, kind.text() + " has no counterpart; skipped");
        }
    }

    /**
     * Translates all that was added.
     *
     * @throws ManifestException with a line for each field that prevents it
     */
    public List<Job> jobs() {
        List<Job> translated = new ArrayList<>();
        for (YamlField job : jobs) {
            try {
                translated.add(
                        new JobTranslator(options, report, new PodTranslator(options, report, configMaps, images::add))
                                .translate(job));
                job.unread().toList().forEach(field -> report.refuse(field, "a Job without this field"));
            } catch (ManifestException invalid) {
                report.refuse(invalid);
            }
        }
        report.throwIfRefused();
        return translated;
    }

    /** The images that the translated jobs need in the image directory. */
    public List<RegistryImage> images() {
        return List.copyOf(images);
    }
}
