package io.surestate.manifest.hardware;

import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.FileLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Replaces each {@code Include} line of a Slurm configuration with the lines of that file. Not thread-safe.
 *
 * <p>Paths are relative to the including file, and {@code %c} is the cluster name in lower case. Source: {@code _add_full_path} and
 * {@code _parse_for_format} in Slurm's src/common/parse_config.c.
 */
public final class SlurmIncludes {
    private final List<SlurmLine> lines = new ArrayList<>();
    private String clusterName = "";
    private int files;
    private long characters;

    private SlurmIncludes() {}

    public static List<SlurmLine> expand(HardwareSource source) {
        SlurmIncludes includes = new SlurmIncludes();
        includes.add(source, 0);
        return includes.lines;
    }

    private void add(HardwareSource source, int depth) {
        characters += source.text().length();
        if (characters > FileLimits.HARDWARE_FILE_BYTES_MAX) {
            throw source.problem("too large (expected: at most " + FileLimits.HARDWARE_FILE_BYTES_MAX
                    + " characters in all files together)");
        }
        for (SlurmLine line : SlurmLine.of(source)) {
            if (line.kind().equals(SlurmLine.INCLUDE)) {
                add(open(line, depth), depth + 1);
            } else {
                clusterName = line.values().getOrDefault("clustername", clusterName);
                lines.add(line);
            }
        }
    }

    private HardwareSource open(SlurmLine line, int depth) {
        String pattern = line.value(SlurmLine.INCLUDE);
        if (depth == FileLimits.HARDWARE_DEPTH_MAX) {
            throw line.problem(
                    "Include", pattern, "no cycle, and at most " + FileLimits.HARDWARE_DEPTH_MAX + " levels");
        }
        files++;
        if (files > FileLimits.HARDWARE_INCLUDES_MAX) {
            throw line.problem("Include", pattern, "at most " + FileLimits.HARDWARE_INCLUDES_MAX + " included files");
        }
        if (pattern.contains("%c") && (clusterName.isEmpty() || clusterName.length() > ApiLimits.NAME_CHARS_MAX)) {
            throw line.problem("Include", pattern, "a valid ClusterName on an earlier line");
        }
        String path = pattern.replace("%c", clusterName.toLowerCase(Locale.ROOT));
        return line.source().includes().open(path).orElseThrow(() -> line.problem("Include", path, "a readable file"));
    }
}
