package io.surestate.server.transport.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.surestate.api.v1.WatchRequest;
import io.surestate.manifest.dialect.FieldPath;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.w3c.dom.Document;

/** Maps one HTTP method and path to an RPC. Configured once, by its subsystem. */
public final class Route<Q extends Message, R extends Message> {
    private static final Pattern VARIABLE = Pattern.compile("\\{(\\w+)}");

    /** What the request body holds. {@code ARGUMENTS} are the request's own fields, and optional. {@code BYTES} are its field {@code data}. */
    public enum Body {
        NONE,
        JOB,
        PLAN,
        ARGUMENTS,
        BYTES
    }

    /** How the responses of a streaming RPC are written. */
    public enum Stream {
        TEXT("text/plain; charset=utf-8"),
        EVENTS("text/event-stream"),
        ARCHIVE("application/x-tar");

        final String contentType;

        Stream(String contentType) {
            this.contentType = contentType;
        }
    }

    /** A reply in the JSON format of another program. */
    record Document<R>(JsonNode schema, Function<R, JsonNode> of) {}

    final String verb;
    final String template;
    final String summary;
    final MethodDescriptor<Q, R> rpc;
    final List<String> variables;

    /** Path variables and query parameters. */
    final Map<String, FieldPath> parameters = new LinkedHashMap<>();

    String operationId;
    Message preset;
    Body body = Body.NONE;
    Stream stream;
    Descriptor replyType;
    Function<R, ? extends Message> reply = response -> response;

    /** Takes the place of {@link #reply}. */
    Optional<Document<R>> document = Optional.empty();

    /** The path of what was created, which makes the status 201. */
    Optional<Function<R, String>> location = Optional.empty();

    private final Pattern pattern;

    /** @param line such as {@code GET /v1/jobs/{job}} */
    public Route(String line, MethodDescriptor<Q, R> rpc, String summary) {
        this.verb = line.substring(0, line.indexOf(' '));
        this.template = line.substring(line.indexOf(' ') + 1);
        this.summary = summary;
        this.rpc = rpc;
        this.operationId = String.valueOf(rpc.getBareMethodName());
        this.variables = VARIABLE.matcher(template)
                .results()
                .map(match -> match.group(1))
                .toList();
        this.pattern = Pattern.compile(VARIABLE.matcher(template).replaceAll("([^/:]+)"));
        this.preset = rpc.parseRequest(InputStream.nullInputStream());
        this.replyType = rpc.parseResponse(InputStream.nullInputStream()).getDescriptorForType();
        this.stream = preset instanceof WatchRequest ? Stream.EVENTS : Stream.TEXT;
        if (has("header")) {
            bind("tenant=header.tenant", "validateOnly=header.validate_only");
        }
        if (has("read")) {
            bind("stale=read.stale", "minRevision=read.min_revision");
        }
        if (has("page")) {
            bind("pageSize=page.size", "pageToken=page.token");
        }
    }

    boolean has(String field) {
        return preset.getDescriptorForType().findFieldByName(field) != null;
    }

    /** Each is {@code parameter=field.path}, or a field path whose JSON name is the parameter. */
    public Route<Q, R> bind(String... bindings) {
        for (String binding : bindings) {
            int equals = binding.indexOf('=');
            FieldPath path = FieldPath.of(preset.getDescriptorForType(), binding.substring(equals + 1));
            parameters.put(equals < 0 ? path.field().getJsonName() : binding.substring(0, equals), path);
        }
        return this;
    }

    public Route<Q, R> takes(Body kind) {
        body = kind;
        return this;
    }

    public Route<Q, R> streams(Stream kind) {
        stream = kind;
        return this;
    }

    /** A second route to an RPC, with some fields set. */
    public Route<Q, R> variant(String id, Q fields) {
        operationId = id;
        preset = fields;
        return this;
    }

    public Route<Q, R> returns(Descriptor type, Function<R, ? extends Message> conversion) {
        replyType = type;
        reply = conversion;
        return this;
    }

    /** Replies in the JSON format of another program, which has this OpenAPI schema. */
    public Route<Q, R> returnsDocument(JsonNode schema, Function<R, JsonNode> conversion) {
        document = Optional.of(new Document<>(schema, conversion));
        return this;
    }

    public Route<Q, R> creates(Function<R, String> path) {
        location = Optional.of(path);
        return this;
    }

    boolean isWatch() {
        return preset instanceof WatchRequest;
    }

    Matcher match(String path) {
        return pattern.matcher(path);
    }
}
