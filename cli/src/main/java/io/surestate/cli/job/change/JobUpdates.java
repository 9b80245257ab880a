package io.surestate.cli.job.change;

import com.google.common.base.Suppliers;
import io.surestate.api.ElementName;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.api.v1.UpdateJobResponse;
import io.surestate.command.CliContext;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.JobReader;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.job.JobBatches;
import io.surestate.command.job.JobChangeLoop;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Sends one change for a job, or for each element of a range. */
record JobUpdates(CliContext context, Session session, RequestIdOption mutation) {
    /** Calls the consumer with the name and the phase of each job that was changed. */
    void send(String job, UpdateJobRequest change, BiConsumer<String, JobPhase> changed) {
        List<String> ids = ElementIds.of(job, mutation);
        JobBatches batches = new JobBatches(session);
        if (!batches.suits(ids.size())) {
            JobChangeLoop.run(context, ids, id -> sendOne(id, change, changed));
            return;
        }
        Supplier<String> array = Suppliers.memoize(() -> new JobReader(context, session)
                .get(element(ids.get(0)).array())
                .getJob()
                .getName());
        batches.update(
                context,
                ids.stream().map(id -> change.toBuilder().setJob(id).build()).toList(),
                (id, result) -> changed.accept(
                        new ElementName(array.get(), element(id).index()).toString(), result.getPhase()));
    }

    private static ElementName element(String id) {
        return ElementName.parse(id).orElseThrow();
    }

    private UpdateJobResponse sendOne(String id, UpdateJobRequest change, BiConsumer<String, JobPhase> changed) {
        UpdateJobResponse reply = session.call(
                JobsGrpc.getUpdateJobMethod(),
                change.toBuilder()
                        .setHeader(session.header(mutation.requestId()))
                        .setJob(id)
                        .build());
        changed.accept(reply.getJob().getName(), reply.getJob().getStatus().getPhase());
        return reply;
    }
}
