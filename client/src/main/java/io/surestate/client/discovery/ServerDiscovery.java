package io.surestate.client.discovery;

import io.surestate.api.HostPort;
import io.surestate.api.v1.ClusterMembers;
import io.surestate.api.v1.DiscoveryGrpc;
import io.surestate.api.v1.GetMembersRequest;
import io.surestate.api.v1.GetMembersResponse;
import io.surestate.client.ClusterClient;
import io.surestate.client.Credentials;
import io.surestate.client.Endpoint;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Turns the members of the cluster into addresses that work from this host. The configuration may name proxies, a load balancer or
 * the far side of a NAT. So a member's own address is taken only if no configured one leads to it, and only once it has answered
 * there. Any thread may call {@link #offer}, and one thread polls.
 */
public final class ServerDiscovery {
    public static final long POLL_MILLIS = 500;
    private static final int PAUSE_POLLS_MAX = 120;
    private static final long ANSWER_SECONDS_MAX = 5;

    /** Asks addresses which server is there, and leaves out those that do not answer. */
    interface Prober {
        Map<Endpoint, GetMembersResponse> ask(List<Endpoint> addresses);
    }

    private final KnownServers known;
    private final Prober prober;
    private volatile ClusterMembers offered = ClusterMembers.getDefaultInstance();
    private ClusterMembers tried = ClusterMembers.getDefaultInstance();
    private boolean complete = true;
    private int pausePolls;
    private int pausedPolls;

    public ServerDiscovery(KnownServers known, RandomGenerator random, Credentials credentials) {
        this(known, addresses -> ask(addresses, random, credentials));
    }

    ServerDiscovery(KnownServers known, Prober prober) {
        this.known = known;
        this.prober = prober;
    }

    /** Takes the members that a server has named. It never blocks. */
    public void offer(ClusterMembers members) {
        offered = members;
    }

    /** Follows a change of the members, and tries again those that were not reached. It may wait for the network. */
    public void poll() {
        ClusterMembers members = offered;
        boolean changed = !members.equals(tried);
        if (changed || (!complete && pausedPolls++ >= pausePolls)) {
            pausePolls = changed ? 0 : Math.min(2 * pausePolls + 1, PAUSE_POLLS_MAX);
            pausedPolls = 0;
            tried = members;
            complete = learn(members);
        }
        known.save(members.getHttpPort());
    }

    /** Returns whether this host now has an address for each member. */
    private boolean learn(ClusterMembers members) {
        ServerAddresses list = known.list();
        Map<Endpoint, String> ids = new LinkedHashMap<>();
        members.getServersList().stream()
                .filter(member -> HostPort.parse(member.getClientAddress()).isPresent())
                .forEach(member -> ids.put(Endpoint.parse(member.getClientAddress()), member.getId()));
        if (list.configured().containsAll(ids.keySet())) {
            known.use(list.configured());
            return true;
        }
        Map<Endpoint, String> aliases =
                identify(list.configured().stream().filter(server -> !ids.containsKey(server)), members);
        List<Endpoint> missing = ids.keySet().stream()
                .filter(server -> !list.configured().contains(server)
                        && !list.present().contains(server)
                        && !aliases.containsValue(ids.get(server)))
                .toList();
        Map<Endpoint, String> reached = identify(missing.stream(), members);
        reached.entrySet().removeIf(answer -> !answer.getValue().equals(ids.get(answer.getKey())));
        List<Endpoint> learned = ids.keySet().stream()
                .filter(server -> !list.configured().contains(server)
                        && (list.present().contains(server) || reached.containsKey(server)))
                .toList();
        boolean all = reached.size() == missing.size();
        // A silent address may be the only way to a member that was not reached.
        Stream<Endpoint> kept = list.configured().stream()
                .filter(server -> learned.isEmpty() || !all || ids.containsKey(server) || aliases.containsKey(server));
        known.use(Stream.concat(kept, learned.stream()).toList());
        return all;
    }

    /** Returns the id of the member that answers at each address. */
    private Map<Endpoint, String> identify(Stream<Endpoint> addresses, ClusterMembers members) {
        Map<Endpoint, String> found = new HashMap<>();
        prober.ask(addresses.toList()).forEach((address, answer) -> {
            if (answer.getMembers().getClusterId().equals(members.getClusterId())
                    && members.getServersList().stream()
                            .anyMatch(member -> member.getId().equals(answer.getServerId()))) {
                found.put(address, answer.getServerId());
            }
        });
        return found;
    }

    private static Map<Endpoint, GetMembersResponse> ask(
            List<Endpoint> addresses, RandomGenerator random, Credentials credentials) {
        Map<Endpoint, GetMembersResponse> answers = new HashMap<>();
        if (!addresses.isEmpty()) {
            try (ClusterClient client = new ClusterClient(addresses, random, credentials)) {
                Map<Endpoint, Future<GetMembersResponse>> calls = new HashMap<>();
                addresses.forEach(
                        address -> calls.put(address, call(client, address, GetMembersRequest.getDefaultInstance())));
                calls.forEach((address, call) -> answer(call).ifPresent(answer -> answers.put(address, answer)));
            }
        }
        return answers;
    }

    /** Asks the client's current server for the members, and moves the client on if that server cannot tell. It blocks. */
    public void fetch(ClusterClient client, GetMembersRequest request) {
        Endpoint server = client.endpoints().current();
        answer(call(client, server, request))
                .filter(GetMembersResponse::getCurrent)
                .ifPresentOrElse(
                        answer -> offer(answer.getMembers()),
                        () -> client.endpoints().failed(server));
    }

    private static Future<GetMembersResponse> call(ClusterClient client, Endpoint server, GetMembersRequest request) {
        return DiscoveryGrpc.newFutureStub(client.channel(server))
                .withDeadlineAfter(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                .getMembers(request);
    }

    private static Optional<GetMembersResponse> answer(Future<GetMembersResponse> call) {
        try {
            return Optional.of(call.get());
        } catch (ExecutionException unreachable) {
            return Optional.empty();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
