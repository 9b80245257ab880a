package io.surestate.server.federation;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.ChannelOption;
import io.surestate.api.Headers;
import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.ClientLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import io.surestate.api.v1.Region;
import io.surestate.server.error.Refused;
import io.surestate.server.replication.peer.FutureReply;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.RegionTable;
import io.surestate.tls.Pem;
import io.surestate.tls.TlsContexts;
import io.surestate.tls.TlsStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Calls peer regions. Any of a peer's servers is good, as it forwards to its leader; one that fails is left for the next. Thread-safe. */
public final class RegionChannels implements AutoCloseable {
    private static final int CONNECT_MILLIS_MAX = 3_000;

    private final Supplier<ClusterState> state;
    private final Optional<TlsStore> own;
    private final Map<String, Peer> peers = new HashMap<>();

    private record Peer(Region region, List<ManagedChannel> channels, AtomicInteger current) {
        void close() {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    /** @param own this server's certificate, if it has one */
    public RegionChannels(Supplier<ClusterState> state, Optional<TlsStore> own) {
        this.state = state;
        this.own = own;
    }

    /** Tries each server once, for that long. Fails with a {@link Refused} that names the region. */
    public <Q, R> CompletableFuture<R> unary(String region, MethodDescriptor<Q, R> method, Q request, Duration limit) {
        try {
            Peer peer = peer(region);
            return attempt(peer, method, request, limit, peer.channels().size())
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(explained(region, failure)));
        } catch (Refused unusable) {
            return CompletableFuture.failedFuture(unusable);
        }
    }

    private <Q, R> CompletableFuture<R> attempt(
            Peer peer, MethodDescriptor<Q, R> method, Q request, Duration limit, int left) {
        int server = peer.current().get();
        return FutureReply.to(channel(peer, server), method, CallOptions.DEFAULT.withDeadlineAfter(limit), request)
                .exceptionallyCompose(failure -> {
                    if (Refused.attached(failure)
                            .filter(verdict -> !verdict.getRetryable())
                            .isPresent()) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    peer.current()
                            .compareAndSet(
                                    server, (server + 1) % peer.channels().size());
                    return left == 1
                            ? CompletableFuture.failedFuture(failure)
                            : attempt(peer, method, request, limit, left - 1);
                });
    }

    /** For a stream: to the server that has answered last. */
    public Channel channel(String region) {
        Peer peer = peer(region);
        return channel(peer, peer.current().get());
    }

    private Channel channel(Peer peer, int server) {
        ManagedChannel channel = peer.channels().get(server);
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        Metadata headers = new Metadata();
        own.flatMap(TlsStore::key)
                .filter(key -> !peer.region().getAuthority().isEmpty())
                .ifPresent(key -> headers.put(
                        Headers.AUTHORIZATION,
                        "Bearer "
                                + RegionTokens.issue(
                                        key,
                                        RegionTable.local(state.get())
                                                .map(Region::getName)
                                                .orElse(""),
                                        peer.region().getName(),
                                        System.currentTimeMillis())));
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private synchronized Peer peer(String name) {
        ClusterState now = state.get();
        peers.values().removeIf(peer -> {
            boolean changed = !RegionTable.peer(now, peer.region().getName()).equals(Optional.of(peer.region()));
            if (changed) {
                peer.close();
            }
            return changed;
        });
        Region region = RegionTable.peer(now, name)
                .orElseThrow(() ->
                        Refused.of(ErrorCode.ERROR_CODE_NOT_FOUND, Names.message("region", name, "a registered peer")));
        return peers.computeIfAbsent(
                name,
                first -> new Peer(
                        region,
                        region.getAddressesList().stream()
                                .map(address -> open(region, address))
                                .toList(),
                        new AtomicInteger()));
    }

    private static ManagedChannel open(Region region, String address) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(
                address.substring(0, address.lastIndexOf(':')).replaceAll("[\\[\\]]", ""),
                Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)));
        if (region.getAuthority().isEmpty()) {
            builder.usePlaintext();
        } else {
            TlsStore authority = TlsStore.trusting(Pem.certificates("authority", region.getAuthority()));
            builder.sslContext(TlsContexts.grpcClient(TlsContexts.trustingServers(authority, failure -> {})));
        }
        return builder.proxyDetector(target -> null)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX)
                .keepAliveTime(ClientLimits.KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(ClientLimits.KEEP_ALIVE_ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .maxInboundMessageSize(ApiLimits.MESSAGE_BYTES_MAX)
                .build();
    }

    /** A peer's failure in terms of this region: its verdict on a job stays, but never reads as one on the caller's credentials. */
    public static Refused explained(String region, Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        Status status = Status.fromThrowable(cause);
        Optional<ErrorDetail> verdict = Refused.attached(cause);
        String why;
        if (verdict.isPresent()) {
            why = verdict.get().getMessage();
        } else if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
            why = "no answer in time";
        } else {
            why = TransportFailures.describe(status);
        }
        ErrorCode code = verdict.map(ErrorDetail::getCode)
                .filter(Set.of(
                        ErrorCode.ERROR_CODE_NOT_FOUND,
                        ErrorCode.ERROR_CODE_ILLEGAL_STATE,
                        ErrorCode.ERROR_CODE_INVALID_ARGUMENT)::contains)
                .orElse(ErrorCode.ERROR_CODE_UNAVAILABLE);
        return Refused.of(
                code, "region " + region + ": " + why.substring(0, Math.min(why.length(), ApiLimits.REASON_CHARS_MAX)));
    }

    @Override
    public synchronized void close() {
        peers.values().forEach(Peer::close);
    }
}
