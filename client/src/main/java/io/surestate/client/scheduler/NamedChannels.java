package io.surestate.client.scheduler;

import io.surestate.api.ChannelDomains;
import io.surestate.api.Supernodes;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.Placement;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Keeps the jobs of one round that name an IMEX channel to that channel's NVLink domain, as the ledger does. */
final class NamedChannels {
    private NamedChannels() {}

    /** @param placed returns what the round has placed of a job so far, which chooses the domain of a channel that has none */
    static void restrict(Cache cache, List<PendingJob> jobs, Function<PendingJob, Collection<Placement>> placed) {
        Map<List<String>, List<PendingJob>> byChannel = jobs.stream()
                .filter(job -> !job.message().getSpec().getImexChannel().isEmpty())
                .collect(Collectors.groupingBy(
                        job -> List.of(job.tenant(), job.message().getSpec().getImexChannel())));
        if (byChannel.isEmpty()) {
            return;
        }
        Map<List<String>, List<Allocation>> members = cache.channelMembers().stream()
                .collect(Collectors.groupingBy(
                        one -> List.of(one.getTenant(), one.getImexChannel().getName())));
        byChannel.forEach((channel, sharing) -> sharing.forEach(job -> {
            String committed = ChannelDomains.of(
                    members.getOrDefault(channel, List.of()).stream()
                            .filter(one -> !one.getTask().getJobUid().equals(job.uid())),
                    cache::message);
            job.channelAllows =
                    node -> allows(node, committed.isEmpty() ? chosen(cache, sharing, placed) : Optional.of(committed));
        }));
    }

    private static Optional<String> chosen(
            Cache cache, List<PendingJob> sharing, Function<PendingJob, Collection<Placement>> placed) {
        return sharing.stream()
                .flatMap(job -> placed.apply(job).stream())
                .findFirst()
                .map(first ->
                        Supernodes.nvlinkDomain(cache.message(first.getNode()).getSpec()));
    }

    private static boolean allows(NodeSpec node, Optional<String> domain) {
        return node.getImexChannels() > 1
                && domain.map(Supernodes.nvlinkDomain(node)::equals).orElse(true);
    }
}
