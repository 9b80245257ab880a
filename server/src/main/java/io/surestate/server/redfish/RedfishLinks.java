package io.surestate.server.redfish;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads the links between Redfish resources. */
final class RedfishLinks {
    private static final int MEMBERS_MAX = 64;
    private static final String ID = "@odata.id";

    private RedfishLinks() {}

    /** The path that a link names; empty if the property is absent. */
    static Optional<String> target(JsonNode link) {
        return link.has(ID) ? Optional.of(link.path(ID).asText()) : Optional.empty();
    }

    /** The links to the members of a collection. */
    static List<JsonNode> members(JsonNode collection) throws IOException {
        List<JsonNode> members = collection.path("Members").valueStream().toList();
        if (members.size() > MEMBERS_MAX) {
            throw new IOException("a collection of more than " + MEMBERS_MAX + " members");
        }
        if (!members.stream().allMatch(member -> member.has(ID))) {
            throw new IOException("a member of a collection without " + ID);
        }
        return members;
    }
}
