package io.surestate.server.redfish;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.api.Names;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One reading of the leak detectors of a cooling unit. Redfish has them below the unit, below its chassis, or below the
 * chassis's thermal subsystem. A place that cannot be read hides no leak in another. Not thread-safe.
 */
final class LeakDetectors {
    private static final int CHASSIS_MAX = 16;

    private final RedfishClient client;
    private final List<JsonNode> detectors = new ArrayList<>();
    private final Set<String> followed = new HashSet<>();
    private final List<IOException> failures = new ArrayList<>();

    private interface Visitor {
        void visit(JsonNode resource) throws IOException;
    }

    private LeakDetectors(RedfishClient client) {
        this.client = client;
    }

    /** Blocks. */
    static LeakDetectors of(RedfishClient client, JsonNode unit) {
        LeakDetectors read = new LeakDetectors(client);
        read.follow(unit.path("LeakDetection"), read::detection);
        JsonNode chassis = unit.path("Links").path("Chassis");
        if (chassis.size() > CHASSIS_MAX) {
            read.failures.add(new IOException("a cooling unit in more than " + CHASSIS_MAX + " chassis"));
        }
        chassis.valueStream().limit(CHASSIS_MAX).forEach(link -> read.follow(link, read::chassis));
        return read;
    }

    private void chassis(JsonNode chassis) {
        follow(chassis.path("LeakDetectors"), this::collection);
        follow(chassis.path("ThermalSubsystem"), thermal -> follow(thermal.path("LeakDetection"), this::detection));
    }

    /** Services list them in groups, in a collection, or both. */
    private void detection(JsonNode detection) {
        detection
                .path("LeakDetectorGroups")
                .forEach(group -> group.path("Detectors").forEach(detectors::add));
        follow(detection.path("LeakDetectors"), this::collection);
    }

    private void collection(JsonNode collection) throws IOException {
        for (JsonNode member : RedfishLinks.members(collection)) {
            follow(member, detectors::add);
        }
    }

    private void follow(JsonNode link, Visitor visitor) {
        Optional<String> path = RedfishLinks.target(link);
        if (path.isPresent() && followed.add(path.get())) {
            try {
                visitor.visit(client.get(path.get()));
            } catch (IOException unreadable) {
                failures.add(unreadable);
            }
        }
    }

    Optional<String> leak() {
        return detectors.stream()
                .filter(detector -> Set.of("Warning", "Critical").contains(state(detector)))
                .findFirst()
                .map(detector -> "leak at "
                        + Names.shown(detector.path("DeviceName")
                                .asText(detector.path("Name").asText())));
    }

    boolean isEmpty() {
        return detectors.isEmpty();
    }

    boolean anyInstalled() {
        return detectors.stream().anyMatch(detector -> !state(detector).equals("Absent"));
    }

    /** Throws unless every detector was read and says that there is no leak. */
    void requireDry(String unit) throws IOException {
        if (!failures.isEmpty()) {
            throw failures.get(0);
        }
        if (!detectors.stream().allMatch(detector -> Set.of("OK", "Absent").contains(state(detector)))) {
            throw new IOException(unit + ": a leak detector has no reading");
        }
    }

    private static String state(JsonNode detector) {
        return detector.path("DetectorState").asText();
    }
}
