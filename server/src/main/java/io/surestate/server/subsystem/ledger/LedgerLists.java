package io.surestate.server.subsystem.ledger;

import io.surestate.api.LabelSelector;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.AllocationFilter;
import io.surestate.api.v1.DeviceShare;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.ListAllocationsResponse;
import io.surestate.api.v1.ListHistoryRequest;
import io.surestate.api.v1.ListHistoryResponse;
import io.surestate.api.v1.ListHoldsRequest;
import io.surestate.api.v1.ListHoldsResponse;
import io.surestate.api.v1.PageInfo;
import io.surestate.server.api.BriefObjects;
import io.surestate.server.api.PageFill;
import io.surestate.server.api.Pages;
import io.surestate.server.api.Visibility;
import io.surestate.statemachine.history.HistoryReader;
import io.surestate.statemachine.ledger.CapacityChanges;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.stream.Stream;

/** Pages of allocations, holds and allocation history. */
final class LedgerLists {
    /** Allocations looked at for one page of history; a device that few of them had gets short pages instead of long waits. */
    private static final int ALLOCATIONS_LOOKED_AT_MAX = 10_000;
    /** An allocation changes a handful of times; this is a bound, not an expectation. */
    private static final int CHANGES_MAX = 100;

    private final Pages pages;

    LedgerLists(Pages pages) {
        this.pages = pages;
    }

    /** Keys of pages are {@code node/allocation}. */
    ListAllocationsResponse allocations(AllocationFilter filter, Visibility visibility, Pages.Start start) {
        LabelSelector labels = LabelSelector.of(filter.getLabelSelectorList());
        ListAllocationsResponse.Builder reply =
                ListAllocationsResponse.newBuilder().setRevision(start.view().revision());
        PageFill fill = new PageFill(start);
        JobNames names = new JobNames(start.view());
        String last = "";
        for (NodeEntry entry : (Iterable<NodeEntry>) nodes(filter, start)::iterator) {
            for (Allocation allocation : entry.allocations()) {
                if (shownBefore(start.afterKey(), allocation)
                        || !passes(filter, allocation)
                        || !labels.matchesLabels(allocation.getLabelsList())
                        || !visibility.showsTenant(allocation.getTenant())) {
                    continue;
                }
                if (fill.full()) {
                    return reply.setPage(PageInfo.newBuilder().setNextPageToken(pages.next(start, last)))
                            .build();
                }
                reply.addAllocations(allocation).addJobNames(names.of(allocation));
                fill.add(allocation);
                last = allocation.getNode() + "/" + allocation.getId();
            }
        }
        return reply.build();
    }

    private static Stream<NodeEntry> nodes(AllocationFilter filter, Pages.Start start) {
        ClusterState state = start.view().state();
        if (!filter.getNode().isEmpty()) {
            return state.node(filter.getNode()).stream();
        }
        int slash = start.afterKey().indexOf('/');
        if (slash < 0) {
            return state.nodes().stream();
        }
        String node = start.afterKey().substring(0, slash);
        return Stream.concat(state.node(node).stream(), state.nodesAfter(node).stream());
    }

    /** Pages go by node, then by allocation: only on the node at which the page before ended was something shown. */
    private static boolean shownBefore(String afterKey, Allocation allocation) {
        String ofNode = allocation.getNode() + "/";
        return afterKey.startsWith(ofNode) && allocation.getId().compareTo(afterKey.substring(ofNode.length())) <= 0;
    }

    private static boolean passes(AllocationFilter filter, Allocation allocation) {
        return (filter.getTenant().isEmpty() || filter.getTenant().equals(allocation.getTenant()))
                && (filter.getOwner().isEmpty() || filter.getOwner().equals(allocation.getPrincipal()))
                && (filter.getStatesCount() == 0 || filter.getStatesList().contains(allocation.getState()))
                && (filter.getJobUid().isEmpty()
                        || filter.getJobUid().equals(allocation.getTask().getJobUid()));
    }

    private static boolean passes(ListHoldsRequest request, Hold hold) {
        return (request.getTenant().isEmpty() || request.getTenant().equals(hold.getTenant()))
                && (request.getOwner().isEmpty() || request.getOwner().equals(hold.getPrincipal()));
    }

    /** Keys of pages are ids of holds. */
    ListHoldsResponse holds(ListHoldsRequest request, Pages.Start start) {
        LabelSelector labels = LabelSelector.of(request.getLabelSelectorList());
        ListHoldsResponse.Builder reply =
                ListHoldsResponse.newBuilder().setRevision(start.view().revision());
        PageFill fill = new PageFill(start);
        String last = "";
        for (Hold hold : start.view().state().holdTable().holdsAfter(start.afterKey())) {
            if (!passes(request, hold) || !labels.matchesLabels(hold.getLabelsList())) {
                continue;
            }
            if (fill.full()) {
                return reply.setPage(PageInfo.newBuilder().setNextPageToken(pages.next(start, last)))
                        .build();
            }
            reply.addHolds(hold);
            fill.add(hold);
            last = hold.getId();
        }
        return reply.build();
    }

    /** Page keys are allocation ids, so all changes of an allocation are on one page. */
    ListHistoryResponse history(ListHistoryRequest request, String tenant, Visibility visibility, Pages.Start start) {
        ListHistoryResponse.Builder reply = ListHistoryResponse.newBuilder().setRevision(start.revision());
        if (start.last().getContinued()) {
            reply.setPage(start.last());
        }
        HistoryReader history = start.view().history();
        if (request.hasCapacitySinceMillis()) {
            addCapacityChanges(history, request.getCapacitySinceMillis(), reply);
            return reply.build();
        }
        PageFill fill = new PageFill(start);
        JobNames names = new JobNames(start.view());
        String last = start.afterKey();
        int looked = 0;
        List<String> ids = allocations(request, history, last, start.size());
        while (!ids.isEmpty()) {
            for (String id : ids) {
                if (fill.full() || looked++ >= ALLOCATIONS_LOOKED_AT_MAX) {
                    return reply.setPage(pages.endingAt(start, last)).build();
                }
                List<Allocation> changes = history.changesOf(id, CHANGES_MAX);
                boolean visible = changes.stream()
                        .map(Allocation::getTenant)
                        .allMatch(own -> (tenant.isEmpty() || own.equals(tenant)) && visibility.showsTenant(own));
                if (visible && meant(request, changes)) {
                    changes.forEach(change -> reply.addChanges(request.getBrief() ? BriefObjects.of(change) : change));
                    changes.forEach(change -> reply.addJobNames(names.of(change)));
                    changes.forEach(fill::add);
                }
                last = id;
            }
            ids = allocations(request, history, last, start.size());
        }
        return reply.build();
    }

    private static void addCapacityChanges(HistoryReader history, long sinceMillis, ListHistoryResponse.Builder reply) {
        long[] bytes = {0};
        history.visitCapacityChanges(change -> {
            if (CapacityChanges.isClockStep(change)) {
                return true;
            }
            if (change.getTimeMillis() < sinceMillis) {
                return false;
            }
            bytes[0] += change.getSerializedSize();
            reply.addCapacityChanges(change).setCapacityChangesCut(bytes[0] > ApiLimits.PAGE_BYTES_MAX);
            return !reply.getCapacityChangesCut();
        });
    }

    private static List<String> allocations(
            ListHistoryRequest request, HistoryReader history, String after, int limit) {
        return switch (request.getSubjectCase()) {
            case ALLOCATION -> after.isEmpty() ? List.of(request.getAllocation()) : List.of();
            case DEVICE -> history.allocationsOfNode(request.getDevice().getNode(), after, limit);
            case NODE -> history.allocationsOfNode(request.getNode(), after, limit);
            case JOB_UID -> history.allocationsOfJob(request.getJobUid(), after, limit);
            case WITHOUT_JOB -> history.allocations(after, limit);
            case CAPACITY_SINCE_MILLIS, SUBJECT_NOT_SET -> List.of();
        };
    }

    private static boolean meant(ListHistoryRequest request, List<Allocation> changes) {
        if (request.hasWithoutJob()) {
            return changes.stream().noneMatch(Allocation::hasTask);
        }
        return !request.hasDevice()
                || changes.stream()
                        .flatMap(change -> change.getClaim().getDevicesList().stream())
                        .map(DeviceShare::getOrdinal)
                        .anyMatch(ordinal -> ordinal == request.getDevice().getOrdinal());
    }
}
