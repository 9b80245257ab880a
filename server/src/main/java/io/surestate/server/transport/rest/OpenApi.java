package io.surestate.server.transport.rest;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.surestate.api.Roles;
import io.surestate.api.v1.JobManifest;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.ProblemDetails;
import io.surestate.manifest.dialect.JsonSchemas;
import io.surestate.manifest.dialect.ProtoComments;
import io.surestate.server.api.Permission;
import io.surestate.server.transport.http.JsonReplies;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The OpenAPI document, derived from the routes and the protobuf descriptors. */
public final class OpenApi {
    private final JsonSchemas schemas;
    private final ProtoComments comments = new ProtoComments();

    private OpenApi(List<Route<?, ?>> routes) {
        schemas = new JsonSchemas(
                routes.stream().flatMap(route -> bodyType(route).stream()).toList());
    }

    /** JSON in UTF-8. */
    public static ByteBuffer document(List<Route<?, ?>> routes) {
        return ByteBuffer.wrap(
                        new OpenApi(routes).build(routes).toPrettyString().getBytes(UTF_8))
                .asReadOnlyBuffer();
    }

    private ObjectNode build(List<Route<?, ?>> routes) {
        ObjectNode root = JsonNodeFactory.instance.objectNode().put("openapi", "3.0.3");
        root.putObject("info")
                .put("title", "Surestate")
                .put("version", "v1")
                .put("description", "Fields that are zero or empty are left out. Replies give every amount as text.");
        ArrayNode servers = root.putArray("servers");
        servers.addObject().put("url", "/").put("description", "The server that has sent this document");
        ObjectNode variables = servers.addObject()
                .put("url", "https://{host}:{port}")
                .put("description", "Any server of a secured cluster")
                .putObject("variables");
        variables.putObject("host").put("default", "localhost");
        variables.putObject("port").put("default", "7302");
        root.putArray("security").addObject().putArray("bearer");
        ObjectNode paths = root.putObject("paths");
        for (Route<?, ?> route : routes) {
            ObjectNode operation =
                    paths.withObjectProperty(route.template).putObject(route.verb.toLowerCase(Locale.ROOT));
            operation
                    .put("operationId", route.operationId)
                    .put("summary", route.summary)
                    .put("description", description(route));
            parameters(route, operation.putArray("parameters"));
            body(route)
                    .ifPresent(schema -> content(
                            operation.putObject("requestBody").put("required", route.body != Route.Body.ARGUMENTS),
                            JsonReplies.JSON,
                            schema));
            if (route.body == Route.Body.BYTES) {
                content(operation.putObject("requestBody").put("required", true), "application/octet-stream", binary());
            }
            responses(route, operation.putObject("responses"));
        }
        ObjectNode components = root.putObject("components");
        components
                .putObject("securitySchemes")
                .putObject("bearer")
                .put("type", "http")
                .put("scheme", "bearer");
        components.set("schemas", schemas.components());
        return root;
    }

    private String description(Route<?, ?> route) {
        String comment = route.rpc.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier declared
                ? comments.of(declared.getMethodDescriptor())
                : "";
        String roles =
                Permission.of(route.rpc).roles().stream().map(Roles::name).collect(Collectors.joining(", "));
        return (comment + "\n\nRoles: " + roles).strip();
    }

    private void parameters(Route<?, ?> route, ArrayNode list) {
        route.parameters.forEach((name, path) -> {
            ObjectNode parameter =
                    parameter(list, name, route.variables.contains(name) ? "path" : "query", schemas.of(path.field()));
            if (!comments.of(path.field()).isEmpty()) {
                parameter.put("description", comments.of(path.field()));
            }
        });
        if (route.has("header")) {
            parameter(list, RequestBinder.IDEMPOTENCY_KEY, "header", text());
        }
        if (route.isWatch()) {
            ObjectNode kind = text();
            RequestBinder.KINDS.forEach(kind.putArray("enum")::add);
            parameter(
                    list,
                    "kinds",
                    "query",
                    list.objectNode().put("type", "array").set("items", kind));
            parameter(list, RequestBinder.LAST_EVENT_ID, "header", text());
        }
    }

    private static ObjectNode parameter(ArrayNode list, String name, String in, ObjectNode schema) {
        return list.addObject()
                .put("name", name)
                .put("in", in)
                .put("required", in.equals("path"))
                .set("schema", schema);
    }

    private Optional<ObjectNode> body(Route<?, ?> route) {
        Set<String> elsewhere = new HashSet<>(Set.of("drain"));
        route.parameters
                .values()
                .forEach(path -> elsewhere.add(path.steps().get(0).getJsonName()));
        return bodyType(route)
                .map(type -> route.body == Route.Body.ARGUMENTS
                        ? schemas.of(type, route.operationId + "Body", elsewhere)
                        : schemas.of(type));
    }

    private static Optional<Descriptor> bodyType(Route<?, ?> route) {
        return switch (route.body) {
            case NONE, BYTES -> Optional.empty();
            case JOB -> Optional.of(JobManifest.getDescriptor());
            case PLAN -> Optional.of(Plan.getDescriptor());
            case ARGUMENTS -> Optional.of(route.preset.getDescriptorForType());
        };
    }

    private void responses(Route<?, ?> route, ObjectNode responses) {
        ObjectNode ok =
                responses.putObject("200").put("description", route.location.isPresent() ? "Validated only" : "OK");
        if (route.rpc.getType().serverSendsOneMessage()) {
            content(
                    ok,
                    JsonReplies.JSON,
                    route.document.map(Route.Document::schema).orElseGet(() -> schemas.of(route.replyType)));
        } else if (route.stream == Route.Stream.EVENTS) {
            content(
                    ok.put("description", "The schema is that of each event's data"),
                    route.stream.contentType,
                    schemas.of(route.replyType));
        } else if (route.stream == Route.Stream.ARCHIVE) {
            content(ok, route.stream.contentType, binary());
        } else {
            content(ok, "text/plain", text());
        }
        if (route.location.isPresent()) {
            ObjectNode created = responses.putObject("201").put("description", "Created");
            created.putObject("headers").putObject("Location").set("schema", text());
            content(created, JsonReplies.JSON, schemas.of(route.replyType));
        }
        content(
                responses.putObject("default").put("description", "Refused"),
                JsonReplies.PROBLEM,
                schemas.of(ProblemDetails.getDescriptor()));
    }

    private static void content(ObjectNode parent, String type, JsonNode schema) {
        parent.putObject("content").putObject(type).set("schema", schema);
    }

    private static ObjectNode binary() {
        return text().put("format", "binary");
    }

    private static ObjectNode text() {
        return JsonNodeFactory.instance.objectNode().put("type", "string");
    }
}
