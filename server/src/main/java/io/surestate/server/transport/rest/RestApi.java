package io.surestate.server.transport.rest;

import com.google.common.base.Suppliers;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.surestate.api.Names;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ProblemDetails;
import io.surestate.server.api.Problems;
import io.surestate.server.transport.grpc.ByteBudget;
import io.surestate.server.transport.http.HttpAccess;
import io.surestate.server.transport.http.JsonReplies;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Serves {@code /v1/} by calling the gRPC services in process, so that both APIs share authorization, limits and audit. */
public final class RestApi extends Handler.Abstract {
    private static final String OPEN_API = "/v1/openapi.json";
    private static final Pattern ODD_PATH = Pattern.compile("/\\.\\.?(/|$)|;");
    private static final int SMALL_BODY_BYTES = 8 << 10;
    private static final int SMALL_REPLY_BYTES = 32 << 10;

    private final Server services;
    private final ManagedChannel channel;
    private final Exchange.Backend backend;
    private final boolean authenticated;
    private final List<Route<?, ?>> routes;
    private final Supplier<ByteBuffer> openApi;

    /**
     * Creates the API.
     *
     * @param guarded the services behind their access control
     * @param bytesMax of replies that clients have not read
     */
    public RestApi(
            List<ServerServiceDefinition> guarded,
            List<Route<?, ?>> routes,
            Executor executor,
            long bytesMax,
            boolean authenticated) {
        AnonymousInProcessSocketAddress address = new AnonymousInProcessSocketAddress();
        ExchangeOwners owners = new ExchangeOwners();
        this.services = InProcessServerBuilder.forAddress(address)
                .executor(executor)
                .addServices(guarded)
                .intercept(owners)
                .build();
        this.channel = InProcessChannelBuilder.forAddress(address)
                .directExecutor()
                .disableRetry()
                .build();
        // A body takes several times its size once it is parsed.
        this.backend = new Exchange.Backend(
                channel,
                owners,
                new ByteBudget("HTTP requests", SMALL_BODY_BYTES, bytesMax / 8),
                new ByteBudget("HTTP replies that clients have not read", SMALL_REPLY_BYTES, bytesMax),
                new ServerSentEvents());
        this.authenticated = authenticated;
        this.routes = routes;
        this.openApi = Suppliers.memoize(() -> OpenApi.document(routes));
    }

    @Override
    protected void doStart() throws Exception {
        services.start();
        super.doStart();
    }

    @Override
    protected void doStop() throws Exception {
        services.shutdownNow();
        channel.shutdownNow();
        super.doStop();
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        if (!request.getHttpURI().getPath().startsWith("/v1/")) {
            return false;
        }
        String path = Request.getPathInContext(request);
        if (path.equals(OPEN_API) && request.getMethod().equals("GET")) {
            JsonReplies.head(response, HttpStatus.OK_200, JsonReplies.JSON);
            response.write(true, openApi.get().duplicate(), callback);
            return true;
        }
        List<Route<?, ?>> matches =
                routes.stream().filter(route -> route.match(path).matches()).toList();
        Optional<Route<?, ?>> route = matches.stream()
                .filter(match -> match.verb.equals(request.getMethod()))
                .findFirst();
        Optional<ProblemDetails> refusal = refusal(request);
        if (refusal.isEmpty() && route.isPresent()) {
            new Exchange<>(route.get(), backend, request, response, callback)
                    .start(HttpAccess.Attempt.of(request).credentials());
        } else {
            JsonReplies.send(refusal.orElseGet(() -> noRoute(request, response, matches)), response, callback);
        }
        return true;
    }

    private Optional<ProblemDetails> refusal(Request request) {
        String raw = request.getHttpURI().getPath();
        if (ODD_PATH.matcher(raw).find()) {
            return Optional.of(
                    JsonReplies.problem(Problems.invalid(Names.message("path", raw, "no dot segments or semicolons"))
                            .detail()));
        }
        return AmbientAccess.problem(request, authenticated)
                .map(problem ->
                        JsonReplies.problem(HttpStatus.FORBIDDEN_403, ErrorCode.ERROR_CODE_PERMISSION_DENIED, problem));
    }

    private static ProblemDetails noRoute(Request request, Response response, List<Route<?, ?>> samePath) {
        if (samePath.isEmpty()) {
            return JsonReplies.problem(
                    HttpStatus.NOT_FOUND_404,
                    ErrorCode.ERROR_CODE_NOT_FOUND,
                    Names.message("path", request.getHttpURI().getPath(), "a route of " + OPEN_API));
        }
        String allowed = samePath.stream().map(route -> route.verb).collect(Collectors.joining(", "));
        response.getHeaders().put(HttpHeader.ALLOW, allowed);
        return JsonReplies.problem(
                HttpStatus.METHOD_NOT_ALLOWED_405,
                ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                Names.message("method", request.getMethod(), allowed));
    }
}
