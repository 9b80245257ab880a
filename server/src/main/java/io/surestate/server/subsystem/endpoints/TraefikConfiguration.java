package io.surestate.server.subsystem.endpoints;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.surestate.api.Services;
import io.surestate.api.v1.ListEndpointsResponse;
import io.surestate.api.v1.ReplicaEndpoint;
import io.surestate.api.v1.ServiceEndpoints;

/** Endpoints as the dynamic configuration of Traefik 3. It refuses an empty object, so none is written below the root. Pure. */
final class TraefikConfiguration {
    private static final int ATTEMPTS = 4;

    private TraefikConfiguration() {}

    static JsonNode schema() {
        return JsonNodeFactory.instance.objectNode().put("type", "object").put("additionalProperties", true);
    }

    static JsonNode of(ListEndpointsResponse reply) {
        ObjectNode root = JsonNodeFactory.instance.objectNode();
        reply.getServicesList().forEach(service -> add(root.withObjectProperty("http"), service));
        return root;
    }

    private static void add(ObjectNode http, ServiceEndpoints service) {
        // Neither part can have an underscore.
        String name = service.getTenant() + "_" + service.getName();
        String prefix = "/" + Services.key(service.getTenant(), service.getName());
        // PathPrefix compares characters, so without its slash /a/chat would also take /a/chat2.
        http.withObjectProperty("routers")
                .putObject(name)
                .put("rule", "PathPrefix(`" + prefix + "/`) || Path(`" + prefix + "`)")
                .put("service", name)
                .putArray("middlewares")
                .add(name + "_strip")
                .add(name + "_retry");
        ObjectNode middlewares = http.withObjectProperty("middlewares");
        middlewares
                .putObject(name + "_strip")
                .putObject("stripPrefix")
                .putArray("prefixes")
                .add(prefix);
        middlewares
                .putObject(name + "_retry")
                .putObject("retry")
                .put("attempts", ATTEMPTS)
                .put("initialInterval", "100ms");
        // A load balancer without servers answers 503. The default that is spelt out keeps it from being empty.
        ObjectNode balancer = http.withObjectProperty("services")
                .putObject(name)
                .putObject("loadBalancer")
                .put("passHostHeader", true);
        if (!service.getHealthPath().isEmpty()) {
            balancer.putObject("healthCheck")
                    .put("path", service.getHealthPath())
                    .put("interval", "1s")
                    .put("timeout", service.getHealthTimeoutMillis() + "ms")
                    .put("followRedirects", false);
        }
        for (ReplicaEndpoint endpoint : service.getEndpointsList()) {
            balancer.withArrayProperty("servers").addObject().put("url", "http://" + endpoint.getAddress());
        }
    }
}
