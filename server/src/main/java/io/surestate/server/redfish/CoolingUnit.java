package io.surestate.server.redfish;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads the leak detectors and the secondary flow of a Redfish CoolingUnit. Calls block. */
public record CoolingUnit(RedfishClient client, String path, int minFlow) {
    /** Throws if the unit reports no fault, but does not say that there is none either. */
    public CoolingReading read() throws IOException {
        JsonNode unit = client.get(path);
        LeakDetectors detectors = LeakDetectors.of(client, unit);
        Optional<String> fault = detectors.leak();
        if (fault.isEmpty()) {
            List<JsonNode> flows = flows(unit);
            if (!flows.stream().allMatch(JsonNode::isNumber)) {
                throw new IOException(path + ": no reading of flow");
            }
            double flow = flows.stream().mapToDouble(JsonNode::asDouble).sum();
            if (!flows.isEmpty() && flow < minFlow) {
                return new CoolingReading(
                        Optional.of("flow is " + Math.round(flow) + " L/min"), detectors.anyInstalled());
            }
            detectors.requireDry(path);
            if (flows.isEmpty() && detectors.isEmpty()) {
                throw new IOException(path + ": no reading of flow");
            }
        }
        return new CoolingReading(fault, detectors.anyInstalled());
    }

    /** The readings of the secondary connectors that are in use and have a flow meter. */
    private List<JsonNode> flows(JsonNode unit) throws IOException {
        List<JsonNode> flows = new ArrayList<>();
        Optional<String> collection = RedfishLinks.target(unit.path("SecondaryCoolantConnectors"));
        if (collection.isPresent()) {
            for (JsonNode member : RedfishLinks.members(client.get(collection.get()))) {
                JsonNode connector = client.get(RedfishLinks.target(member).orElseThrow());
                String state = connector.path("Status").path("State").asText();
                if (!Set.of("Absent", "Disabled").contains(state) && connector.has("FlowLitersPerMinute")) {
                    flows.add(connector.path("FlowLitersPerMinute").path("Reading"));
                }
            }
        }
        return flows;
    }
}
