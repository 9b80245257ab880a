package io.surestate.server.access.audit;

import io.grpc.CallOptions;
import io.grpc.Context;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.AccessGrpc;
import io.surestate.api.v1.AuditRecord;
import io.surestate.api.v1.ListAuditRecordsRequest;
import io.surestate.api.v1.ListAuditRecordsResponse;
import io.surestate.server.api.Problems;
import io.surestate.server.api.RequestDeadline;
import io.surestate.server.replication.log.Voter;
import io.surestate.server.replication.peer.FutureReply;
import io.surestate.server.replication.peer.ServerChannels;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Answers a query by merging the audit logs of all servers. Thread-safe. */
public final class AuditQueries {
    private static final long REPLY_BYTES_MAX = 3 << 20;
    private static final long CLOCK_SKEW_MILLIS = TimeUnit.HOURS.toMillis(1);

    private final AuditLog local;
    private final Supplier<List<Voter>> voters;
    private final ServerChannels channels;
    private final Executor reader;

    /** @param reader may wait for the disk */
    public AuditQueries(AuditLog local, Supplier<List<Voter>> voters, ServerChannels channels, Executor reader) {
        this.local = local;
        this.voters = voters;
        this.channels = channels;
        this.reader = reader;
    }

    public CompletableFuture<ListAuditRecordsResponse> list(ListAuditRecordsRequest request) {
        Problems.range("limit", request.getLimit(), 0, ApiLimits.PAGE_SIZE_MAX);
        ListAuditRecordsRequest query = request.toBuilder()
                .setOnlySelf(true)
                .setLimit(request.getLimit() == 0 ? ApiLimits.PAGE_SIZE_DEFAULT : request.getLimit())
                .setUntilMillis(
                        request.getUntilMillis() == 0
                                ? System.currentTimeMillis() + CLOCK_SKEW_MILLIS
                                : request.getUntilMillis())
                .build();
        Context call = Context.current();
        CompletableFuture<ListAuditRecordsResponse.Builder> all = CompletableFuture.supplyAsync(
                () -> ListAuditRecordsResponse.newBuilder()
                        .addAllRecords(call.isCancelled() ? List.of() : local.search(query)),
                reader);
        for (Voter voter : voters.get()) {
            if (!request.getOnlySelf() && !voter.id().equals(local.serverId())) {
                all = all.thenCombine(ask(voter, query), ListAuditRecordsResponse.Builder::mergeFrom);
            }
        }
        return all.thenApply(merged -> newest(merged, query.getLimit()));
    }

    private CompletableFuture<ListAuditRecordsResponse> ask(Voter voter, ListAuditRecordsRequest query) {
        // Leaves time to reply without a server that does not answer.
        CallOptions options =
                CallOptions.DEFAULT.withDeadlineAfter(RequestDeadline.remainingMillis() * 3 / 4, TimeUnit.MILLISECONDS);
        return FutureReply.to(
                        channels.toAddress(voter.clientAddress()),
                        AccessGrpc.getListAuditRecordsMethod(),
                        options,
                        query)
                .exceptionally(failure -> ListAuditRecordsResponse.newBuilder()
                        .addUnreachableServers(voter.id())
                        .build());
    }

    private static ListAuditRecordsResponse newest(ListAuditRecordsResponse.Builder merged, int limit) {
        List<AuditRecord> records = merged.getRecordsList().stream()
                .sorted(Comparator.comparingLong(AuditRecord::getTimeMillis))
                .toList();
        int from = records.size();
        long bytes = 0;
        while (from > 0 && records.size() - from < limit && bytes < REPLY_BYTES_MAX) {
            bytes += records.get(--from).getSerializedSize();
        }
        return merged.clearRecords()
                .addAllRecords(records.subList(from, records.size()))
                .setTruncated(merged.getTruncated() || from > 0)
                .build();
    }
}
