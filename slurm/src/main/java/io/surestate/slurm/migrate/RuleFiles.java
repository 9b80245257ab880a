package io.surestate.slurm.migrate;

import com.fasterxml.jackson.core.JsonGenerator;
import io.surestate.api.ConfigResources;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.FileLimits;
import io.surestate.api.v1.ConfigResource;
import io.surestate.manifest.dialect.Documents;
import io.surestate.manifest.dialect.ManifestWriter;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Lays out objects as files that {@code ssctl apply} takes in the order of their names. Pure. */
final class RuleFiles {
    private static final String SETTINGS = """
            # As in Slurm, only operators raise a priority. The cluster keeps its other settings.
            settingsPatch:
              tenantLimits: {maxPriority: 0}
            """;

    private RuleFiles() {}

    /** Returns the text of each file, by name. A file has objects of one kind, and no more than one command takes. */
    static SortedMap<String, String> of(List<ConfigResource> resources) {
        SortedMap<String, String> files = new TreeMap<>();
        StringBuilder text = new StringBuilder();
        int count = 0;
        for (int at = 0; at < resources.size(); at++) {
            String kind = ConfigResources.kind(resources.get(at));
            text.append(count++ == 0 ? "" : "---\n").append(yaml(resources.get(at)));
            if (at + 1 == resources.size()
                    || !ConfigResources.kind(resources.get(at + 1)).equals(kind)
                    || count == ApiLimits.RESOURCES_PER_REQUEST_MAX
                    || text.length() > FileLimits.MANIFEST_BYTES_MAX / 2) {
                files.put(String.format(Locale.ROOT, "%02d-%s.yaml", files.size() + 1, kind), text.toString());
                text.setLength(0);
                count = 0;
            }
        }
        files.put(String.format(Locale.ROOT, "%02d-settings.yaml", files.size() + 1), SETTINGS);
        return files;
    }

    private static String yaml(ConfigResource resource) {
        StringWriter text = new StringWriter();
        try (JsonGenerator yaml = Documents.yaml(text)) {
            new ManifestWriter().write(resource, yaml);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return text.toString();
    }
}
