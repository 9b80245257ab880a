package io.surestate.cli.upgrade;

import io.surestate.api.Words;
import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.GetDigestRequest;
import io.surestate.api.v1.GetQueueRequest;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.LedgerGrpc;
import io.surestate.api.v1.ListAllocationsRequest;
import io.surestate.api.v1.ListAllocationsResponse;
import io.surestate.api.v1.ListJobsRequest;
import io.surestate.api.v1.ListJobsResponse;
import io.surestate.api.v1.ListNodesRequest;
import io.surestate.api.v1.ListNodesResponse;
import io.surestate.api.v1.NodesGrpc;
import io.surestate.api.v1.RaiseFeatureLevelRequest;
import io.surestate.api.v1.SchedulingGrpc;
import io.surestate.api.v1.StateDigest;
import io.surestate.cli.local.ChildProcess;
import io.surestate.cli.local.Poller;
import io.surestate.cli.local.TrialServer;
import io.surestate.client.SurestateException;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.output.Ages;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.StreamSupport;

/** The steps that a new version must pass on a copy. It uses only the public API, so it can try later versions too. */
record Trial(CliContext context, Connection connection, TrialServer server) {
    private static final Duration START_TIME_MAX = Duration.ofMinutes(15);
    private static final Duration CALL_TIME_MAX = Duration.ofSeconds(60);
    private static final Duration PROBE_TIME_MAX = Duration.ofSeconds(2);

    /** Prints the step's result, or ends the check. */
    void step(String name, Supplier<String> work) {
        try {
            context.out().printf(Locale.ROOT, "OK  %-13s  %s%n", name, work.get());
        } catch (CliException | SurestateException failed) {
            throw CliException.refused(
                    "upgrade check failed at the step \"" + name + "\"; do not upgrade yet:\n" + failed.getMessage());
        }
    }

    void run(Path backup) {
        step("restore", () -> {
            server.restore(backup).forEach(context.err()::println);
            return "all files match their checksums, and the state its digest";
        });
        ChildProcess first = server.start();
        step("start", () -> awaitReady(first));
        step("read", () -> withSession(Trial::readEverything));
        step("feature level", () -> withSession(Trial::raise));
        step("restart", () -> {
            StateDigest before = withSession(session -> digest(session, 0));
            first.kill();
            String ready = awaitReady(server.start());
            if (!withSession(session -> digest(session, before.getRevision())).equals(before)) {
                throw CliException.refused(
                        "the state at revision " + before.getRevision() + " differs after replaying the log");
            }
            return ready + " after a kill, with the same state";
        });
    }

    private <T> T withSession(Function<Session, T> work) {
        try (Session session = connection.open(List.of(server.endpoint()), CALL_TIME_MAX, server.credentials())) {
            return work.apply(session);
        }
    }

    private String awaitReady(ChildProcess process) {
        long begun = context.time().millis();
        Poller poller = new Poller(context, () -> {
            if (!process.isAlive()) {
                throw CliException.refused("the server exited:\n" + process.logTail());
            }
        });
        poller.found("the new server", START_TIME_MAX, () -> {
            try (Session probe = connection.open(List.of(server.endpoint()), PROBE_TIME_MAX, server.credentials())) {
                return Optional.of(probe.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance()));
            }
        });
        return "ready in " + Ages.length(context.time().millis() - begun);
    }

    private static String readEverything(Session session) {
        long jobs = count(
                session.pages(
                        JobsGrpc.getListJobsMethod(),
                        page -> ListJobsRequest.newBuilder()
                                .setIncludeFinished(true)
                                .setPage(page)
                                .build(),
                        ListJobsResponse::getPage),
                ListJobsResponse::getJobsCount);
        long nodes = count(
                session.pages(
                        NodesGrpc.getListNodesMethod(),
                        page -> ListNodesRequest.newBuilder().setPage(page).build(),
                        ListNodesResponse::getPage),
                ListNodesResponse::getNodesCount);
        long allocations = count(
                session.pages(
                        LedgerGrpc.getListAllocationsMethod(),
                        page -> ListAllocationsRequest.newBuilder()
                                .setPage(page)
                                .build(),
                        ListAllocationsResponse::getPage),
                ListAllocationsResponse::getAllocationsCount);
        long queued = session.call(
                        SchedulingGrpc.getGetQueueMethod(),
                        GetQueueRequest.newBuilder().setLimit(1).build())
                .getPendingJobs();
        return Words.counted(jobs, "job") + " with the history, " + queued + " in the queue, "
                + Words.counted(nodes, "node") + ", " + Words.counted(allocations, "allocation");
    }

    private static <R> long count(Iterable<R> pages, ToIntFunction<R> size) {
        return StreamSupport.stream(pages.spliterator(), false)
                .mapToLong(size::applyAsInt)
                .sum();
    }

    /** This is also a write, which the restart must replay. */
    private static String raise(Session session) {
        int before = session.status().getMeta().getFeatureLevel();
        int after = session.call(
                        ClusterGrpc.getRaiseFeatureLevelMethod(),
                        RaiseFeatureLevelRequest.newBuilder()
                                .setHeader(session.header(""))
                                .build())
                .getMeta()
                .getFeatureLevel();
        return before == after ? after + " is the newest" : "raised from " + before + " to " + after + " on the copy";
    }

    private static StateDigest digest(Session session, long revision) {
        return session.call(
                        ClusterGrpc.getGetDigestMethod(),
                        GetDigestRequest.newBuilder().setRevision(revision).build())
                .getDigest();
    }
}
