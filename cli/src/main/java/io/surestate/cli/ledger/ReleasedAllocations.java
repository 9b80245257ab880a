package io.surestate.cli.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reads the released allocations that belong to no job, one page at a time. */
final class ReleasedAllocations {

    private ReleasedAllocations() {}

    /**
     * Visits the changes of each allocation released at or after the timestamp; returns false if the server is too old
     * to list them.
     */
    static boolean each(Session session, long endedAfter, Consumer<List<Allocation>> next) {
        ListHistoryRequest.Builder request = ListHistoryRequest.newBuilder().setWithoutJob(true);
        try {
            for (ListHistoryResponse reply : session.pages(
                    LedgerGrpc.getListHistoryMethod(),
                    page -> request.setPage(page).build(),
                    ListHistoryResponse::getPage)) {
                reply.getChangesList().stream()
                        .collect(Collectors.groupingBy(Allocation::getId, TreeMap::new, Collectors.toList()))
                        .values()
                        .stream()
                        .filter(changes -> ended(changes.get(changes.size() - 1), endedAfter))
                        .forEach(next);
            }
            return true;
        } catch (SurestateException refused) {
            if (refused.code() == ErrorCode.ERROR_CODE_INVALID_ARGUMENT
                    && request.getPage().getToken().isEmpty()) {
                return false;
            }
            throw refused;
        }
    }

    private static boolean ended(Allocation last, long endedAfter) {
        return last.getState() == AllocationState.ALLOCATION_STATE_RELEASED && last.getChangedMillis() >= endedAfter;
    }
}
