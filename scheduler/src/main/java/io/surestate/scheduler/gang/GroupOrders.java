package io.surestate.scheduler.gang;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Lists the orders in which the groups of a gang are tried, since one group can take the only room of another. Pure. */
final class GroupOrders {
    static final Comparator<GroupRequest> LARGEST_TASK_FIRST = Comparator.comparingLong(
                    (GroupRequest group) -> -group.shape().deviceMilli())
            .thenComparingLong(group -> -group.shape().cpuMilli());

    private static final Comparator<GroupRequest> HARDEST_FIRST = Comparator.comparing(
                    (GroupRequest group) -> !GroupRequest.requiresDomain(group.topology()))
            .thenComparing(LARGEST_TASK_FIRST)
            .thenComparing(group -> group.topology().getSpread().isEmpty())
            .thenComparingInt(group -> -group.slice())
            .thenComparing(GroupRequest::name);

    /** Up to so many groups are tried in every order. */
    private static final int PERMUTED_MAX = 3;

    private GroupOrders() {}

    /** The first order has the hardest group first. The one in which the job lists them is always among them. */
    static List<List<GroupRequest>> of(List<GroupRequest> groups) {
        if (groups.size() == 1) {
            return List.of(groups);
        }
        List<GroupRequest> hardestFirst = groups.stream().sorted(HARDEST_FIRST).toList();
        return groups.size() <= PERMUTED_MAX
                ? permutations(hardestFirst, 0).toList()
                : Stream.of(hardestFirst, groups).distinct().toList();
    }

    private static Stream<List<GroupRequest>> permutations(List<GroupRequest> groups, int fixed) {
        if (fixed == groups.size()) {
            return Stream.of(groups);
        }
        return IntStream.range(fixed, groups.size()).boxed().flatMap(next -> {
            List<GroupRequest> swapped = new ArrayList<>(groups);
            Collections.swap(swapped, fixed, next);
            return permutations(swapped, fixed + 1);
        });
    }
}
