package io.surestate.dist.behavior;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** A recording holds the outcome of each case on one version, by the case's file and command line. */
record Recording(Map<String, Outcome> cases) {
    /** Reads the files that the script {@code record} has left. A command line that is repeated gets a number. */
    static Recording read(Path directory) throws IOException {
        Map<String, Outcome> cases = new LinkedHashMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.filter(one -> one.toString().endsWith(".case"))
                    .sorted()
                    .toList()) {
                List<String> kindAndName = Files.readAllLines(file);
                String name = kindAndName.get(1);
                for (int time = 2; cases.containsKey(name); time++) {
                    name = kindAndName.get(1) + " (" + time + ")";
                }
                cases.put(
                        name,
                        new Outcome(
                                Outcome.Kind.valueOf(kindAndName.get(0).toUpperCase(Locale.ROOT)),
                                Integer.parseInt(beside(file, "code").strip()),
                                beside(file, "out"),
                                beside(file, "err")));
            }
        }
        return new Recording(cases);
    }

    private static String beside(Path file, String extension) throws IOException {
        return Files.readString(Path.of(file.toString().replaceFirst("case$", extension)));
    }

    /** Returns a line for each value of this recording that the later one lacks or has changed. It may have more. */
    List<String> differences(Recording later) {
        List<String> differences = new ArrayList<>();
        cases.forEach((name, outcome) -> {
            Outcome other = later.cases.get(name);
            Map<String, String> now = other == null ? Map.of() : other.values();
            outcome.values().forEach((key, value) -> {
                if (!value.equals(now.get(key))) {
                    differences.add(
                            "%s => %s was %s, is %s".formatted(name, key, value, now.getOrDefault(key, "absent")));
                }
            });
        });
        return differences;
    }
}
