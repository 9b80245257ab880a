package io.surestate.server.subsystem.prediction;

import io.surestate.scheduler.learning.JobModel;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.replication.apply.FinishedJobs;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Feeds finished jobs to the predictors. A new leader trains empty ones from history and then publishes them, so it
 * predicts as its predecessor did, and no model is stored. Leader loop only, except where a method says otherwise.
 */
public final class HistoryFeed implements Controller {
    /** Reading history does not compete with a leader's start. */
    private static final long REPLAY_AFTER_MILLIS = 3_000;

    private final ControllerContext context;
    private final FinishedJobs finished;
    private final Executor reader;
    private final List<LearnedModel<?>> models = new ArrayList<>();
    private List<LearnedModel.Training> training = List.of();
    private Observations recent = new Observations(List.of());
    private long replayAtMillis = Long.MAX_VALUE;
    /** Jobs that finished up to this revision come from history. */
    private long replayedRevision;

    private volatile long term = -1;
    private volatile boolean trained;

    /** @param reader runs what may wait for the disk */
    public HistoryFeed(ControllerContext context, FinishedJobs finished, Executor reader) {
        this.context = context;
        this.finished = finished;
        this.reader = reader;
    }

    /** Only before the server starts. */
    public <M extends JobModel<?>> LearnedModel<M> add(Supplier<M> empty) {
        LearnedModel<M> model = new LearnedModel<>(empty);
        models.add(model);
        return model;
    }

    /** Whether this server leads and its models know the history. Any thread. */
    public boolean isTrained() {
        return trained;
    }

    @Override
    public void begin(long newTerm) {
        term = newTerm;
        finished.enable(true);
        training = models.stream().map(LearnedModel::train).toList();
        recent = observations();
        if (context.views().newest().state().meta().getFinishedJobs() == 0) {
            replayedRevision = 0;
            publish();
        } else {
            replayedRevision = Long.MAX_VALUE;
            replayAtMillis = context.clock().millis() + REPLAY_AFTER_MILLIS;
        }
    }

    @Override
    public void poll() {
        if (context.clock().millis() >= replayAtMillis) {
            replay();
        }
        for (List<Change.JobFinished> batch = finished.take(); !batch.isEmpty(); batch = finished.take()) {
            batch.stream()
                    .filter(ended -> ended.job().getRevision() > replayedRevision)
                    .forEach(ended -> recent.add(ended.job(), ended.tasks()));
            if (trained) {
                recent.flush();
            }
        }
    }

    private void replay() {
        long replayedIn = term;
        StateView view = context.views().newest();
        replayAtMillis = Long.MAX_VALUE;
        replayedRevision = view.revision();
        reader.execute(new HistoryReplay(
                view.history(),
                observations(),
                reader,
                () -> term == replayedIn,
                () -> context.proposals().onLoop(replayedIn, this::publish)));
    }

    private Observations observations() {
        return new Observations(
                training.stream().<JobModel<?>>map(LearnedModel.Training::model).toList());
    }

    private void publish() {
        recent.flush();
        training.forEach(model -> model.publish().run());
        trained = true;
    }

    @Override
    public void end() {
        term = -1;
        trained = false;
        replayAtMillis = Long.MAX_VALUE;
        finished.enable(false);
        training = List.of();
        recent = observations();
        models.forEach(LearnedModel::forget);
    }
}
