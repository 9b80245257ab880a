package io.surestate.cli.nodetest;

import io.surestate.api.JobClasses;
import io.surestate.api.v1.CancelJobRequest;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Session;
import io.surestate.command.follow.OnSignal;
import java.util.LinkedHashSet;
import java.util.Set;

/** The jobs of a node test. Those that have not ended are cancelled when it is closed, or when a signal ends ssctl. Thread-safe. */
final class SubmittedJobs implements AutoCloseable {
    private final CliContext context;
    private final Session session;
    private final Privileges privileges;
    private final OnSignal onSignal;
    private final Set<Job> live = new LinkedHashSet<>();
    private boolean stopped;

    SubmittedJobs(CliContext context, Session session, Privileges privileges) {
        this.context = context;
        this.session = session;
        this.privileges = privileges;
        this.onSignal = new OnSignal(context, this::stop);
    }

    synchronized Job submit(Job request, boolean cordoned) {
        requireRunning();
        Job job = session.call(
                        JobsGrpc.getSubmitJobMethod(),
                        SubmitJobRequest.newBuilder()
                                .setHeader(session.header(""))
                                .setJob(withExemptions(request, cordoned))
                                .build())
                .getJob();
        live.add(job);
        return job;
    }

    /** An admin tests any node, whatever partitions it is in. Others get the default partition. */
    private Job withExemptions(Job request, boolean cordoned) {
        Job.Builder job = request.toBuilder();
        if (privileges.admin()) {
            job.getSpecBuilder().setJobClass(JobClasses.NONE);
        }
        job.getSpecBuilder().setIgnoreCordons(cordoned).setNoRequeue(cordoned);
        return job.build();
    }

    /** The main thread goes on for a moment after a signal, and must start nothing then. */
    synchronized void requireRunning() {
        if (stopped) {
            throw CliException.usage("the test was interrupted");
        }
    }

    synchronized void ended(Job job) {
        live.remove(job);
    }

    synchronized void cancelAll() {
        live.forEach(this::cancel);
        live.clear();
    }

    private synchronized void stop() {
        stopped = true;
        cancelAll();
    }

    private void cancel(Job job) {
        try {
            session.call(
                    JobsGrpc.getCancelJobMethod(),
                    CancelJobRequest.newBuilder()
                            .setHeader(session.header(""))
                            .setJob(job.getUid())
                            .setReason("ssctl node test stopped waiting")
                            .build());
        } catch (SurestateException refused) {
            boolean over = refused.code() == ErrorCode.ERROR_CODE_ILLEGAL_STATE
                    || refused.code() == ErrorCode.ERROR_CODE_NOT_FOUND;
            if (!over) {
                context.err()
                        .println("ssctl: " + job.getName() + " was not cancelled: "
                                + refused.detail().getMessage());
            }
        }
    }

    @Override
    public void close() {
        try {
            stop();
        } finally {
            onSignal.close();
        }
    }
}
