package io.surestate.cli.doctor;

import io.surestate.api.JobNumbers;
import io.surestate.api.v1.AccountingGrpc;
import io.surestate.api.v1.ErrorCategory;
import io.surestate.api.v1.FailingNode;
import io.surestate.api.v1.ListFailingNodesRequest;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Names the nodes that jobs fail on. */
final class FailureChecks {
    private static final String CHECK = "failures";

    private FailureChecks() {}

    /** Returns no finding if the server has no quorum to read the history with. */
    static List<Finding> of(Session session, Observations seen) {
        if (seen.status().getLeaderId().isEmpty()) {
            return List.of();
        }
        try {
            return session
                    .call(AccountingGrpc.getListFailingNodesMethod(), ListFailingNodesRequest.getDefaultInstance())
                    .getNodesList()
                    .stream()
                    .map(FailureChecks::finding)
                    .toList();
        } catch (SurestateException refused) {
            return refused.category() == ErrorCategory.ERROR_CATEGORY_UNAVAILABLE
                    ? List.of()
                    : List.of(Finding.warning(CHECK, "the history was not checked: " + refused.getMessage(), ""));
        }
    }

    private static Finding finding(FailingNode node) {
        return Finding.warning(
                CHECK,
                String.format(
                        Locale.ROOT,
                        "%d of %d attempts on %s failed, for %d users; %.1f would have failed elsewhere (jobs %s)",
                        node.getFailures(),
                        node.getAttempts(),
                        node.getNode(),
                        node.getUsers(),
                        node.getExpectedFailures(),
                        node.getJobUidsList().stream().map(JobNumbers::of).collect(Collectors.joining(", "))),
                "Test it: ssctl node test " + node.getNode());
    }
}
