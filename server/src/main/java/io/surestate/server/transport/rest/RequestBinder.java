package io.surestate.server.transport.rest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.surestate.api.Names;
import io.surestate.api.v1.WatchRequest;
import io.surestate.manifest.Text;
import io.surestate.manifest.dialect.FieldPath;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.server.api.Problems;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Fields;

/** Builds the request message of a route from body, path, query and headers. Throws {@link Refused}. */
final class RequestBinder {
    static final String IDEMPOTENCY_KEY = "Idempotency-Key";
    static final String LAST_EVENT_ID = "Last-Event-ID";
    static final List<String> KINDS = List.of("jobs", "nodes", "allocations", "holds");

    private final Route<?, ?> route;
    private final Request request;
    private final Message.Builder message;

    RequestBinder(Route<?, ?> route, Request request) {
        this.route = route;
        this.request = request;
        this.message = route.preset.toBuilder();
    }

    /** The Idempotency-Key, with or without quotes, or else a random id. */
    static String requestId(Request request) {
        String key = request.getHeaders().get(IDEMPOTENCY_KEY);
        return key == null ? UUID.randomUUID().toString() : key.replaceAll("^\"|\"$", "");
    }

    Message bind(byte[] body, String requestId) {
        try {
            body(body);
            Matcher path = route.match(Request.getPathInContext(request));
            for (int i = 0; path.matches() && i < route.variables.size(); i++) {
                String name = route.variables.get(i);
                Objects.requireNonNull(route.parameters.get(name)).set(message, name, path.group(i + 1));
            }
            query().forEach(this::parameter);
        } catch (ManifestException invalid) {
            throw Problems.invalid(String.valueOf(invalid.getMessage()));
        }
        if (route.has("header")) {
            Problems.require(Names.requestIdProblem(IDEMPOTENCY_KEY, requestId));
            set("header.request_id", requestId);
        }
        String lastEvent = request.getHeaders().get(LAST_EVENT_ID);
        if (message instanceof WatchRequest.Builder watch && lastEvent != null && !lastEvent.isEmpty()) {
            // A browser reconnects to the same URL.
            watch.clearInitialList().clearFromRevision().setResumeToken(lastEvent);
        }
        return message.build();
    }

    private void body(byte[] bytes) {
        Descriptor type = message.getDescriptorForType();
        ManifestReader reader = new ManifestReader();
        switch (route.body) {
            case JOB -> message.setField(type.findFieldByName("job"), reader.readJob("body", text(bytes)));
            case PLAN -> reader.read("body", text(bytes), message.getFieldBuilder(type.findFieldByName("plan")));
            case BYTES -> message.setField(type.findFieldByName("data"), ByteString.copyFrom(bytes));
            case ARGUMENTS -> {
                String text = text(bytes);
                reader.read("body", text.isBlank() ? "{}" : text, message);
            }
            case NONE -> {
                String text = text(bytes);
                if (!text.isBlank() && !text.strip().equals("{}")) {
                    throw Problems.invalid("body: given (expected: none; this route takes query parameters)");
                }
            }
        }
    }

    private static String text(byte[] body) {
        try {
            return Text.decode(body);
        } catch (IOException invalid) {
            throw Problems.invalid("body: not UTF-8 (expected: uncompressed JSON or YAML in UTF-8)");
        }
    }

    private Fields query() {
        try {
            return Request.extractQueryParameters(request);
        } catch (RuntimeException malformed) {
            throw Problems.invalid("query: malformed (expected: percent-encoded UTF-8)");
        }
    }

    private void parameter(Fields.Field given) {
        String name = given.getName();
        Stream<String> items = given.getValues().stream().flatMap(value -> Arrays.stream(value.split(",", -1)));
        FieldPath path = route.parameters.get(name);
        if (route.isWatch() && name.equals("kinds")) {
            items.forEach(this::kind);
        } else if (path == null || route.variables.contains(name)) {
            List<String> known = Stream.concat(
                            route.isWatch() ? Stream.of("kinds") : Stream.empty(), route.parameters.keySet().stream())
                    .filter(key -> !route.variables.contains(key))
                    .toList();
            throw Problems.invalid(
                    Names.message("query parameter", name, known.isEmpty() ? "none" : String.join(", ", known)));
        } else if (path.field().isRepeated()) {
            items.forEach(item -> path.set(message, name, item));
        } else if (given.getValues().size() > 1) {
            throw Problems.invalid(name + ": given twice (expected: once)");
        } else if (path.isExcluded(message)) {
            throw Problems.invalid(name + ": beside an alternative parameter (expected: one of them)");
        } else {
            path.set(message, name, given.getValue());
        }
    }

    private void kind(String kind) {
        if (!KINDS.contains(kind)) {
            throw Problems.invalid(Names.message("kinds", kind, String.join(", ", KINDS)));
        }
        set("filter." + kind, "true");
    }

    private void set(String field, String text) {
        FieldPath.of(message.getDescriptorForType(), field).set(message, field, text);
    }
}
