package io.surestate.server.transport.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.google.protobuf.Message;
import io.surestate.api.Tokens;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.ProblemDetails;
import io.surestate.manifest.dialect.ManifestWriter;
import io.surestate.server.error.Refused;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Writes messages and problems as JSON. */
public final class JsonReplies {
    public static final String JSON = "application/json";
    public static final String PROBLEM = "application/problem+json";

    /** ASCII only, so that no control character of a user's text reaches a terminal. */
    private static final JsonFactory FACTORY =
            JsonFactory.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private static final ManifestWriter WRITER = new ManifestWriter();

    private JsonReplies() {}

    /** The message on one line, between two texts. */
    public static ByteBuffer encode(String before, Message message, String after) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(before.getBytes(UTF_8));
        try (JsonGenerator out = FACTORY.createGenerator(bytes)) {
            WRITER.write(message, out);
            out.writeRaw(after);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    public static ProblemDetails problem(ErrorDetail error) {
        return problem(HttpStatuses.of(error.getCode()), error);
    }

    public static ProblemDetails problem(int status, ErrorCode code, String message) {
        return problem(status, Refused.detail(code, message).build());
    }

    private static ProblemDetails problem(int status, ErrorDetail error) {
        return ProblemDetails.newBuilder()
                .setTitle(HttpStatus.getMessage(status))
                .setStatus(status)
                .setDetail(Tokens.redact(error.getMessage()).replace("--allow-future", "?allowFuture=true"))
                .setCode(error.getCode())
                .setRetryable(error.getRetryable())
                .setOutcomeUnknown(error.getOutcomeUnknown())
                .setRevision(error.getRevision())
                .setOldestRevision(error.getOldestRevision())
                .setResumeToken(error.getResumeToken())
                .build();
    }

    public static void send(ProblemDetails problem, Response response, Callback callback) {
        head(response, problem.getStatus(), PROBLEM);
        if (problem.getStatus() == HttpStatus.UNAUTHORIZED_401) {
            response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer");
        }
        if (problem.getRetryable()) {
            response.getHeaders().put(HttpHeader.RETRY_AFTER, "1");
        }
        response.write(true, encode("", problem, "\n"), callback);
    }

    /** Also keeps browsers from caching the body or treating it as a page. */
    public static void head(Response response, int status, String contentType) {
        response.setStatus(status);
        response.getHeaders()
                .put(HttpHeader.CONTENT_TYPE, contentType)
                .put(HttpHeader.CACHE_CONTROL, "no-store")
                .put("X-Content-Type-Options", "nosniff");
    }
}
