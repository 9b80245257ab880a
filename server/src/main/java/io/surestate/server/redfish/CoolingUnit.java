package io.surestate.server.redfish;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.api.Names;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads the leak detectors and the secondary flow of a Redfish CoolingUnit. Calls block. */
public record CoolingUnit(RedfishClient client, String path, int minFlow) {
    private static final int MEMBERS_MAX = 64;
    private static final String LINK = "@odata.id";

    /** The leak or lost flow, if any. Throws if the unit does not say that there is none. */
    public Optional<String> fault() throws IOException {
        JsonNode unit = client.get(path);
        List<JsonNode> detectors = detectors(unit);
        for (JsonNode detector : detectors) {
            if (Set.of("Warning", "Critical")
                    .contains(detector.path("DetectorState").asText())) {
                return Optional.of("leak at "
                        + Names.shown(detector.path("DeviceName")
                                .asText(detector.path("Name").asText())));
            }
        }
        List<JsonNode> flows = members(unit.path("SecondaryCoolantConnectors")).stream()
                .filter(connector -> !Set.of("Absent", "Disabled")
                        .contains(connector.path("Status").path("State").asText()))
                .filter(connector -> connector.has("FlowLitersPerMinute"))
                .map(connector -> connector.path("FlowLitersPerMinute").path("Reading"))
                .toList();
        if ((flows.isEmpty() && detectors.isEmpty()) || !flows.stream().allMatch(JsonNode::isNumber)) {
            throw new IOException(path + ": no reading of flow");
        }
        double flow = flows.stream().mapToDouble(JsonNode::asDouble).sum();
        if (!flows.isEmpty() && flow < minFlow) {
            return Optional.of("flow is " + Math.round(flow) + " L/min");
        }
        if (detectors.stream()
                .anyMatch(detector -> !Set.of("OK", "Absent")
                        .contains(detector.path("DetectorState").asText()))) {
            throw new IOException(path + ": a leak detector has no reading");
        }
        return Optional.empty();
    }

    /** Services list them in groups, in a collection, or both. */
    private List<JsonNode> detectors(JsonNode unit) throws IOException {
        List<JsonNode> detectors = new ArrayList<>();
        if (unit.path("LeakDetection").has(LINK)) {
            JsonNode detection =
                    client.get(unit.path("LeakDetection").path(LINK).asText());
            detection
                    .path("LeakDetectorGroups")
                    .forEach(group -> group.path("Detectors").forEach(detectors::add));
            detectors.addAll(members(detection.path("LeakDetectors")));
        }
        return detectors;
    }

    private List<JsonNode> members(JsonNode link) throws IOException {
        List<JsonNode> members = new ArrayList<>();
        if (link.has(LINK)) {
            for (JsonNode member : client.get(link.path(LINK).asText()).path("Members")) {
                if (members.size() == MEMBERS_MAX) {
                    throw new IOException(path + ": a collection of more than " + MEMBERS_MAX + " members");
                }
                members.add(client.get(member.path(LINK).asText()));
            }
        }
        return members;
    }
}
