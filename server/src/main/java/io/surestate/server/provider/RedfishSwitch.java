package io.surestate.server.provider;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.server.redfish.RedfishClient;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The power of Redfish computer systems, through the reset action that each advertises. */
final class RedfishSwitch implements PowerSwitch {
    /** Opens a client for any URL of a service. */
    interface Clients {
        RedfishClient open(URI service) throws IOException;
    }

    private final Map<String, String> systems;
    private final Clients clients;

    /** Each client has a thread, so all services share the first one's. */
    private @Nullable RedfishClient first;

    /** @param systems the URL of each node's ComputerSystem */
    RedfishSwitch(Map<String, String> systems, Clients clients) {
        this.systems = Map.copyOf(systems);
        this.clients = clients;
    }

    static boolean isAddress(String text) {
        return text.matches("https?://(\\w[\\w.-]*|\\[[0-9a-fA-F:.]+])(:[0-9]{1,5})?/[\\w./:~-]+");
    }

    @Override
    public boolean isOff(String node) throws IOException {
        JsonNode state = system(node).path("PowerState");
        if (!state.isTextual()) {
            throw new IOException("PowerState: absent (expected: the URL of a ComputerSystem)");
        }
        return state.asText().equals("Off");
    }

    @Override
    public void on(String node) throws IOException {
        reset(node, "On", "ForceOn");
    }

    @Override
    public void off(String node, boolean force) throws IOException {
        reset(node, force ? "ForceOff" : "GracefulShutdown", "ForceOff");
    }

    private void reset(String node, String preferred, String otherwise) throws IOException {
        JsonNode action = system(node).path("Actions").path("#ComputerSystem.Reset");
        JsonNode allowed = action.path("ResetType@Redfish.AllowableValues");
        boolean offered = allowed.isEmpty()
                || allowed.valueStream().anyMatch(type -> type.asText().equals(preferred));
        if (!action.path("target").isTextual()) {
            throw new IOException("#ComputerSystem.Reset: absent (expected: a system that can be switched)");
        }
        client(url(node)).post(action.path("target").asText(), Map.of("ResetType", offered ? preferred : otherwise));
    }

    private JsonNode system(String node) throws IOException {
        URI url = url(node);
        return client(url).get(url.getRawPath());
    }

    private URI url(String node) throws IOException {
        String url = systems.get(node);
        if (url == null) {
            throw new IOException("no BMC is configured for it");
        }
        return URI.create(url);
    }

    private synchronized RedfishClient client(URI service) throws IOException {
        if (first == null) {
            first = clients.open(service);
        }
        return first.of(service);
    }
}
