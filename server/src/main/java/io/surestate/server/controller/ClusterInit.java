package io.surestate.server.controller;

import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.InitCluster;
import io.surestate.server.replication.apply.Views;
import io.surestate.server.replication.commit.ClusterClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the first command of a new cluster: its identity and settings. */
public final class ClusterInit implements Controller {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterInit.class);

    private final Views views;
    private final Proposals proposals;
    private final ClusterClock clock;
    private final InitCluster command;
    private boolean proposed;

    public ClusterInit(ControllerContext context, InitCluster command) {
        this.views = context.views();
        this.clock = context.clock();
        this.command = command;
        this.proposals = context.proposals();
    }

    @Override
    public void begin(long term) {
        proposed = false;
        poll();
    }

    @Override
    public void poll() {
        if (proposed || views.newest().state().initialised()) {
            return;
        }
        proposed = true;
        clock.seed();
        proposals.propose(Envelope.newBuilder().setInitCluster(command), (outcome, failure) -> {
            if (outcome != null
                    && outcome.outcome().hasRejected()
                    && !views.newest().state().initialised()) {
                LOG.error(
                        "Cluster {} cannot be initialized: {}. Correct the configuration and restart.",
                        command.getClusterId(),
                        outcome.outcome().getRejected().getMessage());
            } else if (failure == null) {
                LOG.info("Initializing cluster {}", command.getClusterId());
            } else {
                proposed = false;
            }
        });
    }

    @Override
    public void end() {
        proposed = false;
    }
}
