package io.surestate.slurm.submit;

import io.surestate.api.HostRanges;
import io.surestate.api.JobFilters;
import io.surestate.api.v1.ExplainJobRequest;
import io.surestate.api.v1.ExplainJobResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobExplanation;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.StartBasis;
import io.surestate.api.v1.TaskGroup;
import io.surestate.client.SurestateException;
import io.surestate.command.connect.Session;
import io.surestate.slurm.format.SlurmText;
import java.time.ZoneId;
import java.util.List;

/** Words the answer of {@code --test-only}. What the servers do not know is left out, and the job's number is 0, which no job has. */
final class ExpectedStart {
    private ExpectedStart() {}

    /** Asks when the job would start if it were submitted now without a hold. */
    static List<String> ask(Session session, Job request, Job admitted, ZoneId zone) {
        Job.Builder draft = request.toBuilder();
        draft.getSpecBuilder().setHeld(false);
        try {
            ExplainJobResponse reply = session.call(
                    SchedulingGrpc.getExplainJobMethod(),
                    ExplainJobRequest.newBuilder()
                            .setTenant(admitted.getTenant())
                            .setDraft(draft)
                            .setAllowPartial(true)
                            .build());
            return lines(admitted, reply.getExplanation(), zone);
        } catch (SurestateException refused) {
            return List.of("no expected start: " + refused.detail().getMessage());
        }
    }

    private static List<String> lines(Job job, JobExplanation why, ZoneId zone) {
        if (why.getExpectedStartMillis() == 0) {
            return List.of("no expected start: it waits for "
                    + (why.getWaitsForCount() == 0 ? why.getReason() : why.getWaitsFor(0)));
        }
        List<TaskGroup> groups = job.getSpec().getGroupsList();
        long cpus = groups.stream()
                .mapToLong(group ->
                        group.getCount() * SlurmText.cpus(group.getResources().getCpuMillicores()))
                .sum();
        String start = "Job 0 to start at " + SlurmText.time(why.getExpectedStartMillis(), zone, "")
                // A job with whole nodes gets more CPUs than it asks for.
                + (groups.stream().anyMatch(TaskGroup::getExclusive) ? " using at least " : " using ")
                + cpus + " processors"
                + (why.getExpectedNodesCount() == 0 ? "" : " on nodes " + HostRanges.of(why.getExpectedNodesList()))
                + " in partition " + String.join(",", JobFilters.partitions(job));
        return why.getStartBasis() == StartBasis.START_BASIS_EARLIEST
                ? List.of(start, "it only enters the queue then, after " + why.getReason())
                : List.of(start);
    }
}
