package io.surestate.cli.ledger;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.api.v1.PageRequest;
import io.surestate.cli.connect.Session;
import io.surestate.client.SurestateException;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Reads the released allocations that belong to no job, one page at a time. */
final class ReleasedAllocations {
    private static final int PAGE_SIZE = 1_000;

    private ReleasedAllocations() {}

    /** Hands over the changes of each one that was released at that timestamp or later; false = the server is too old to list them. */
    static boolean each(Session session, long endedAfter, Consumer<List<Allocation>> next) {
        ListHistoryRequest.Builder request = ListHistoryRequest.newBuilder()
                .setWithoutJob(true)
                .setPage(PageRequest.newBuilder().setSize(PAGE_SIZE));
        try {
            do {
                ListHistoryResponse page = session.call(LedgerGrpc.getListHistoryMethod(), request.build());
                page.getChangesList().stream()
                        .collect(Collectors.groupingBy(Allocation::getId, TreeMap::new, Collectors.toList()))
                        .values()
                        .stream()
                        .filter(changes -> ended(changes.get(changes.size() - 1), endedAfter))
                        .forEach(next);
                request.getPageBuilder().setToken(page.getPage().getNextPageToken());
            } while (!request.getPage().getToken().isEmpty());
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
