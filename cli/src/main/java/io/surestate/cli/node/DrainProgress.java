package io.surestate.cli.node;

import io.surestate.api.Names;
import io.surestate.api.Words;
import io.surestate.api.v1.ErrorCategory;
import io.surestate.api.v1.GetNodeRequest;
import io.surestate.api.v1.GetNodeResponse;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Verbatim;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** Reports the progress of a drain: one updating line on a terminal, otherwise a line per change. Not thread-safe. */
final class DrainProgress {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final CliContext context;
    private final Session session;
    private final String subject;
    private final List<String> nodes;
    private String shown = "";

    DrainProgress(CliContext context, Session session, String subject, List<String> nodes) {
        this.context = context;
        this.session = session;
        this.subject = subject;
        this.nodes = nodes;
    }

    /** Prints the current progress. */
    void show() {
        context.out()
                .println(DrainSummary.of(subject, nodes.stream().map(this::poll).toList()));
    }

    /** Waits until the node is empty; fails as refused if it is undrained meanwhile. */
    void await() {
        Queue<String> left = new ArrayDeque<>(nodes);
        while (!left.isEmpty()) {
            try {
                // Progress is that of one node at a time, or a rack would print a line for each node in every poll.
                while (!left.isEmpty() && isEmpty(left.element(), left.size() - 1)) {
                    left.remove();
                }
            } catch (SurestateException e) {
                if (e.category() != ErrorCategory.ERROR_CATEGORY_UNAVAILABLE) {
                    throw e;
                }
                report("no server responds: " + e.getMessage());
            }
            if (left.isEmpty()) {
                break;
            }
            context.pause().sleep(POLL_INTERVAL);
            if (Thread.currentThread().isInterrupted()) {
                throw CliException.refused("INTERRUPTED: stopped waiting; the drain continues");
            }
        }
        endLine();
        show();
    }

    private boolean isEmpty(String node, int further) {
        GetNodeResponse reply = poll(node);
        int left = reply.getUsage().getAllocations();
        if (left == 0) {
            return true;
        }
        if (!reply.getNode().getStatus().getCordon().getDrain()) {
            throw CliException.refused("NOT_DRAINING: " + node + " (expected: draining; the drain was cancelled)");
        }
        report(node + ": " + Words.counted(left, "allocation") + " left: " + DrainSummary.waits(List.of(reply))
                + (further == 0 ? "" : " (then " + Words.counted(further, "more node") + ")"));
        return false;
    }

    private GetNodeResponse poll(String node) {
        return session.call(
                NodesGrpc.getGetNodeMethod(),
                GetNodeRequest.newBuilder().setName(node).build());
    }

    private void report(String line) {
        if (context.errorIsTerminal().getAsBoolean()) {
            Verbatim.print(context.err(), "\r\u001b[K" + Names.printable(line));
            context.err().flush();
        } else if (!line.equals(shown)) {
            context.err().println(line);
        }
        shown = line;
    }

    private void endLine() {
        if (!shown.isEmpty() && context.errorIsTerminal().getAsBoolean()) {
            context.err().println();
        }
    }
}
