package io.surestate.command.cluster;

import io.surestate.api.Words;
import io.surestate.api.node.DomainNames;
import io.surestate.api.node.ShortNames;
import io.surestate.api.v1.DomainSummary;
import io.surestate.api.v1.DueService;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.GetTopologyRequest;
import io.surestate.api.v1.Node;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.TopologySummary;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Holds what commands show of a domain beside its nodes: its short name, and whether it is due for service. Immutable. */
public final class ShownDomains {
    /** This instance shows each domain as its nodes name it. */
    public static final ShownDomains NONE = new ShownDomains(TopologySummary.getDefaultInstance());

    private static final Duration PROMPT = Duration.ofMillis(1_500);

    private final Map<String, DomainSummary> byPath = new HashMap<>();
    private final ShortNames names;

    public ShownDomains(TopologySummary summary) {
        Map<String, String> shortNames = new HashMap<>();
        for (DomainSummary domain : summary.getDomainsList()) {
            byPath.put(domain.getPath(), domain);
            shortNames.put(domain.getPath(), domain.getShortName());
        }
        names = ShortNames.ofPaths(shortNames);
    }

    /** Asks the servers, unless none of these nodes is in a domain. */
    public static ShownDomains of(Session session, List<Node> nodes) {
        return nodes.stream().anyMatch(node -> node.getSpec().getDomainsCount() > 0)
                ? summaryIfPrompt(session).map(ShownDomains::new).orElse(NONE)
                : NONE;
    }

    /** Serves commands that can print without the summary. There is none if the call fails for any reason, or is slow. */
    public static Optional<TopologySummary> summaryIfPrompt(Session session) {
        try {
            return Optional.of(session.callWithin(
                            SchedulingGrpc.getGetTopologyMethod(), GetTopologyRequest.getDefaultInstance(), PROMPT)
                    .getSummary());
        } catch (SurestateException unavailable) {
            return Optional.empty();
        }
    }

    /** There is none if the caller may not read it. */
    public static Optional<TopologySummary> summary(Session session) {
        try {
            return Optional.of(
                    session.call(SchedulingGrpc.getGetTopologyMethod(), GetTopologyRequest.getDefaultInstance())
                            .getSummary());
        } catch (SurestateException refused) {
            if (refused.code() == ErrorCode.ERROR_CODE_PERMISSION_DENIED) {
                return Optional.empty();
            }
            throw refused;
        }
    }

    public ShortNames names() {
        return names;
    }

    /** Describes the service for which nodes of this domain are due, or returns an empty text. */
    public String due(String path) {
        return Optional.ofNullable(byPath.get(path))
                .filter(DomainSummary::hasDue)
                .map(domain -> describe(domain.getDue()))
                .orElse("");
    }

    /** Returns whether most nodes of this node's innermost domain are due for service. */
    public boolean isMostlyDue(Node node) {
        DomainSummary domain = byPath.getOrDefault(
                DomainNames.text(node.getSpec().getDomainsList()), DomainSummary.getDefaultInstance());
        return 2 * domain.getDue().getNodes() > domain.getNodes();
    }

    /** Formats it as in {@code 18 nodes from 2027-01-15 08:00:00 UTC (reservation: firmware)}. */
    public static String describe(DueService due) {
        return Words.counted(due.getNodes(), "node")
                + (due.getFromMillis() == 0 ? "" : " from " + Ages.moment(due.getFromMillis()) + " UTC") + " ("
                + due.getCause().name().replace("DUE_CAUSE_", "").toLowerCase(Locale.ROOT)
                + (due.getReason().isEmpty() ? "" : ": " + due.getReason()) + ")";
    }
}
