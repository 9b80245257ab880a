package io.surestate.cli.node;

import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.Cordon;
import io.surestate.api.v1.NodeStatus;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.UncordonNodeRequest;
import io.surestate.api.v1.UncordonNodeResponse;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.input.Values;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HostList;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The node arguments of a command that sends one request per node. */
final class NodeNames {
    @Parameters(
            arity = "1..*",
            paramLabel = "NODE",
            description = "Node names, or lists such as node[01-16,20],login1.")
    private List<String> words = new ArrayList<>();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    /** A node and its request id; empty = generate one. */
    record Target(String node, String requestId) {}

    /** Returns the nodes in argument order. The first uses the given request id; the others append their index. */
    List<Target> each() {
        List<String> names = all();
        String first = mutation.requestId();
        String last = first + "." + (names.size() - 1);
        if (!first.isEmpty() && names.size() > 1 && last.length() > ApiLimits.REQUEST_ID_CHARS_MAX) {
            throw CliException.usage("--request-id: " + first + " (expected: " + (last.length() - first.length())
                    + " characters less, each node's number is added)");
        }
        List<Target> targets = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            targets.add(new Target(names.get(i), first.isEmpty() || i == 0 ? first : first + "." + i));
        }
        return targets;
    }

    /** Uncordons or undrains each node. */
    void uncordon(CliContext context, Session session, boolean drain) {
        for (Target target : each()) {
            UncordonNodeResponse reply = session.call(
                    NodesGrpc.getUncordonNodeMethod(),
                    UncordonNodeRequest.newBuilder()
                            .setHeader(session.header(target.requestId()))
                            .setName(target.node())
                            .setDrain(drain)
                            .build());
            context.out()
                    .println(target.node() + " " + result(reply.getNode().getStatus(), drain) + ", at revision "
                            + reply.getRevision());
        }
    }

    static String result(NodeStatus status, boolean drain) {
        Cordon kept = status.getCordon();
        if (!kept.getAutomatic()) {
            return "is no longer " + (drain ? "drained" : "cordoned");
        }
        return "stays cordoned until it is healthy (" + kept.getReason() + ")"
                + (status.getHealth().getRepairsMax() > 0 ? "; its repairs start again" : "");
    }

    List<String> all() {
        return words.stream()
                .flatMap(word -> word.contains("[") || word.contains(",") ? expand(word).stream() : Stream.of(word))
                .toList();
    }

    private static List<String> expand(String list) {
        try {
            return HostList.expand(list);
        } catch (HardwareException malformed) {
            throw Values.bad("NODE", list, "names, or a list such as node[01-16,20],login1");
        }
    }
}
