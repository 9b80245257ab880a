package io.surestate.scheduler.filter;

import io.surestate.api.Supernodes;
import io.surestate.api.v1.NodeSpec;
import io.surestate.scheduler.capacity.NodeFilter;
import io.surestate.scheduler.capacity.NodeRow;
import java.util.List;
import java.util.Optional;

/**
 * A job with an {@code imexChannel} stays in the NVLink domain of that channel, and on nodes that can give a task its number.
 *
 * @param channel the name, which is empty if the job has none
 * @param domain is empty while the job may choose one
 * @param number the channel's number there, or else the lowest that it could get
 */
public record NamedChannelFilter(String tenant, String channel, String domain, int number) implements NodeFilter {
    public static final NamedChannelFilter NONE = new NamedChannelFilter("", "", "", 0);

    public Optional<NodeFilter> ifActive() {
        return channel.isEmpty() ? Optional.empty() : Optional.of(this);
    }

    /** Returns whether the job chooses the domain for those that follow. */
    public boolean choosesDomain() {
        return !channel.isEmpty() && domain.isEmpty();
    }

    @Override
    public String name() {
        return "imexChannel";
    }

    @Override
    public boolean allows(NodeRow node) {
        return number < node.spec().getImexChannels() && isInDomain(node.spec());
    }

    /** Returns whether the node is in the channel's domain, or the job may still choose one. */
    public boolean isInDomain(NodeSpec node) {
        return domain.isEmpty() || domain.equals(Supernodes.nvlinkDomain(node));
    }

    @Override
    public List<Exclusion> explain(List<NodeRow> nodes) {
        return List.of(new Exclusion(
                domain.isEmpty()
                        ? "a node that assigns IMEX channels"
                        : "a node of NVLink domain " + domain + " that assigns IMEX channel " + channel,
                (int) nodes.stream().filter(node -> !allows(node)).count()));
    }

    @Override
    public String reason() {
        return "its imexChannel " + channel + " excludes the nodes that "
                + (domain.isEmpty() ? "" : "are outside NVLink domain " + domain + " or ") + "assign no IMEX channels";
    }
}
