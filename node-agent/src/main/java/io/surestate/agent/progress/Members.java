package io.surestate.agent.progress;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The processes of one task, the oldest first, and how they are related. May block. */
final class Members {
    private final List<Member> all;
    private final Map<Long, Member> byPid;
    private final long agentPid;

    Members(List<Member> all, long agentPid) {
        this.all = all;
        this.byPid = all.stream().collect(Collectors.toMap(Member::pid, Function.identity(), (first, later) -> first));
        this.agentPid = agentPid;
    }

    List<Member> all() {
        return all;
    }

    /** Returns the member and then its ancestors within the task. */
    Stream<Member> lineage(Member member) {
        return Stream.iterate(member, Objects::nonNull, child -> byPid.get(child.parent()))
                .limit(all.size());
    }

    /** Whether it came through {@code ssctl job exec}, whose commands are children of the agent. Launchers start ranks that way too. */
    boolean isVisitor(Member member) {
        return lineage(member).anyMatch(one -> one.parent() == agentPid) && !RankProcesses.isRank(member);
    }

    /** Returns those whose activity is the job's progress. */
    List<Member> working() {
        return all.stream()
                .filter(member -> !member.isMonitor() && !member.isSurestate() && !isVisitor(member))
                .toList();
    }
}
