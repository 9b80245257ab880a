package io.surestate.cli.quickstart;

import io.surestate.api.v1.ClusterGrpc;
import io.surestate.api.v1.GetStatusRequest;
import io.surestate.api.v1.GetStatusResponse;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.JobsGrpc;
import io.surestate.api.v1.SubmitJobRequest;
import io.surestate.cli.job.JobEvents;
import io.surestate.cli.local.ChildProcess;
import io.surestate.cli.local.LocalCluster;
import io.surestate.cli.local.LocalServer;
import io.surestate.cli.local.Poller;
import io.surestate.cli.node.TopologyTree;
import io.surestate.client.Endpoint;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.cluster.NodeLists;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs the quickstart's steps and aborts on the first unexpected result. Not thread-safe. */
final class Scenario {
    private static final Duration START_MAX = Duration.ofMinutes(2);
    private static final Duration STEP_MAX = Duration.ofMinutes(1);
    private static final Duration ANSWER_MAX = Duration.ofSeconds(2);
    private static final int NODES = 2;

    private final CliContext context;
    private final Connection connection;
    private final LocalCluster cluster;
    private final LocalCluster.Plan plan;
    private final StepPrinter steps;
    private final List<String> killed = new ArrayList<>();
    private final Poller until;

    Scenario(
            CliContext context,
            Connection connection,
            LocalCluster cluster,
            LocalCluster.Plan plan,
            StepPrinter steps) {
        this.context = context;
        this.connection = connection;
        this.cluster = cluster;
        this.plan = plan;
        this.steps = steps;
        this.until = new Poller(context, this::checkAlive);
    }

    void run() {
        steps.report("starting three servers and two agents on this machine, "
                + (plan.security().isPresent() ? "with TLS and an admin token" : "without TLS"));
        cluster.start();
        List<Endpoint> all = plan.servers().stream().map(LocalServer::endpoint).toList();
        try (Session session = connection.open(all, ANSWER_MAX, plan.credentials())) {
            showTopology(session);
            JobMonitor gang = submit(session);
            gang.awaitCheckpoint(0);
            killLeader(session, gang);
            killNode(gang);
            cluster.startServer(killed.get(0));
            killed.remove(0);
            finish(gang);
            showHistory(session, gang);
            compareDigests(session);
        }
    }

    private void showTopology(Session session) {
        GetStatusResponse status = until.found(
                "a leader and two ready nodes",
                START_MAX,
                () -> status(session).filter(seen -> seen.getNodesReady() == NODES));
        steps.report("ready: " + status.getLeaderId() + " is the leader, both nodes share this machine");
        steps.detail(TopologyTree.of(await("the nodes", () -> NodeLists.all(session)))
                .show());
    }

    private JobMonitor submit(Session session) {
        Job requested = JobFile.write(plan.directory().resolve("job"));
        SubmitJobRequest request = SubmitJobRequest.newBuilder()
                .setHeader(session.header(""))
                .setJob(requested)
                .build();
        // Each try has the same request id, so the job is submitted once.
        Job job = await("the submission", () -> session.call(JobsGrpc.getSubmitJobMethod(), request))
                .getJob();
        steps.report("submitted " + job.getName() + ", a gang of four ("
                + plan.directory().resolve("job").resolve(JobFile.NAME) + ")");
        JobMonitor gang = new JobMonitor(session, job.getUid(), until, steps);
        gang.awaitRunning(1);
        steps.report("running: all four on " + gang.node());
        return gang;
    }

    private void killLeader(Session session, JobMonitor gang) {
        String leader = until.found(
                        "the leader",
                        STEP_MAX,
                        () -> status(session).filter(seen -> !seen.getLeaderId().isEmpty()))
                .getLeaderId();
        killed.add(leader);
        cluster.child(leader).kill();
        long dead = context.time().millis();
        steps.report("kill -9 " + leader + ", the leader");
        GetStatusResponse after = until.found(
                "a new leader",
                STEP_MAX,
                () -> status(session)
                        .filter(seen -> !seen.getLeaderId().isEmpty()
                                && !seen.getLeaderId().equals(leader)));
        String seconds = String.format(Locale.ROOT, "%.1f", (context.time().millis() - dead) / 1000.0);
        steps.report(after.getLeaderId() + " is the leader, " + seconds + " s later; the job never stopped");
        gang.expectAttempt(1);
    }

    private void killNode(JobMonitor gang) {
        gang.awaitCheckpoint(gang.checkpoint());
        String node = gang.node();
        killed.add(node);
        cluster.killNode(node);
        long step = gang.checkpoint();
        steps.report("kill -9 " + node + ": agent, task watchdog and all four tasks; committed checkpoint: " + step);
        gang.awaitRunning(2);
        if (gang.node().equals(node)) {
            throw CliException.refused("UNEXPECTED_RESULT: the gang runs on " + node + ", which is dead");
        }
        long resumed = gang.firstCount();
        steps.report("running again on " + gang.node() + ": attempt 2, all four resumed at " + resumed);
        if (resumed != gang.lastOfFirstAttempt()) {
            throw CliException.refused("UNEXPECTED_RESULT: resumed at " + resumed
                    + " (expected: the committed checkpoint " + gang.lastOfFirstAttempt() + ")");
        }
    }

    private void finish(JobMonitor gang) {
        JobPhase phase = gang.awaitEnd();
        if (phase != JobPhase.JOB_PHASE_SUCCEEDED) {
            throw CliException.refused("UNEXPECTED_RESULT: the job ended as " + phase + " (expected: SUCCEEDED)");
        }
        steps.report("SUCCEEDED");
    }

    private void showHistory(Session session, JobMonitor gang) {
        steps.report("its history, from the ledger:");
        steps.detail(JobEvents.table(await("the job's history", () -> JobEvents.events(session, gang.uid()))));
    }

    private void compareDigests(Session session) {
        until.found("the cluster's status", STEP_MAX, () -> status(session));
        List<Digests.Line> lines =
                new Digests(connection, plan.credentials(), plan.servers(), until).atCommonRevision();
        steps.report("state digests of the three servers at revision "
                + lines.get(0).revision() + ", the restarted one included:");
        lines.forEach(line -> steps.detail(line.server() + "  " + line.digest()));
        if (lines.stream().map(Digests.Line::digest).distinct().count() != 1) {
            throw CliException.refused("UNEXPECTED_RESULT: the digests differ (expected: equal)");
        }
        steps.report("equal");
    }

    /** Repeats a call that times out, as it can on a busy machine. */
    private <T> T await(String what, Supplier<T> call) {
        return until.found(what, STEP_MAX, () -> Optional.of(call.get()));
    }

    private static Optional<GetStatusResponse> status(Session session) {
        return Optional.of(session.call(ClusterGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance()));
    }

    private void checkAlive() {
        Optional<ChildProcess> crashed = cluster.crashed(killed);
        if (crashed.isPresent()) {
            throw CliException.refused("UNEXPECTED_RESULT: " + crashed.get().name()
                    + " exited unexpectedly; last output:\n" + crashed.get().logTail());
        }
    }
}
