package io.surestate.server.subsystem.prediction;

import io.grpc.BindableService;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.classify.StatedTypes;
import io.surestate.scheduler.sizing.SizeModel;
import io.surestate.server.controller.Controller;
import io.surestate.server.replication.apply.FinishedJobs;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.server.transport.rest.Route;
import io.surestate.statemachine.state.ClusterState;
import java.util.List;
import java.util.concurrent.Executor;

/** What the leader learns from finished jobs. */
public final class PredictionSubsystem implements Subsystem {
    private final HistoryFeed feed;
    private final TypeRecognition types;
    private final JobSizing sizing;
    private final SizesService sizes;

    /** @param historyReader runs what may wait for the disk */
    public PredictionSubsystem(ServerContext server, FinishedJobs finished, Executor historyReader) {
        feed = new HistoryFeed(server.controllers(), finished, historyReader);
        types = new TypeRecognition(feed.add(StatedTypes::new));
        sizing = new JobSizing(feed.add(SizeModel::new));
        sizes = new SizesService(server.api(), sizing);
    }

    /** Adds what is predicted to a valid job that is being submitted. On the leader, any thread. */
    @Override
    public Job admit(ClusterState state, Job job) {
        return sizing.admit(state, classify(state, job));
    }

    /** Only the step that decides the job's type. */
    public Job classify(ClusterState state, Job job) {
        return types.admit(state, job);
    }

    /** For other subsystems to add their models to, before the server starts. */
    public HistoryFeed feed() {
        return feed;
    }

    @Override
    public List<BindableService> services() {
        return List.of(sizes);
    }

    @Override
    public List<Route<?, ?>> routes() {
        return List.of(SizesService.route());
    }

    @Override
    public List<Controller> controllers() {
        return List.of(feed);
    }
}
