package io.surestate.testkit.sim;

import io.surestate.api.Roles;
import io.surestate.api.v1.Hold;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.Plan;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.HoldPlan;
import io.surestate.log.v1.ReleaseHold;
import io.surestate.log.v1.RenewHold;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.testkit.check.LeaseRules;
import java.util.Set;
import java.util.function.LongFunction;

/**
 * A platform that competes with others for the first device of two nodes. It renews its lease until it releases or forgets it, and
 * tries to release the leases of the others. Not thread-safe.
 */
final class SimLeaseHolder {
    static final int COUNT = 3;

    private static final int PAUSE_MILLIS = 1_200;
    private static final int TTL_MILLIS_MIN = 2_000;
    private static final int TTL_SPREAD_MILLIS = 8_000;
    private static final int ENDS_ONE_IN = 6;

    /** The clock of a leader may be up to 1% fast. */
    private static final int DRIFT_DIVISOR = 50;

    private final SimWorld world;
    private final String name;
    private final SimClient client;

    SimLeaseHolder(SimWorld world, String name) {
        this.world = world;
        this.name = name;
        this.client = world.client(name, name);
    }

    void begin() {
        later(() -> {
            if (!world.faults().over()) {
                world.leader()
                        .ifPresentOrElse(
                                leader -> acquire(
                                        leader.applyLoop().views().newest().state()),
                                this::begin);
            }
        });
    }

    private void later(Runnable step) {
        world.events().after(1 + world.random().nextInt(PAUSE_MILLIS), "", step);
    }

    private void acquire(ClusterState state) {
        String node = world.nodes().get(world.random().nextInt(2)).name();
        long epoch = state.node(node)
                .map(entry -> entry.node().getStatus().getEpoch())
                .orElse(0L);
        state.holds().stream()
                .filter(hold -> hold.getState() == HoldState.HOLD_STATE_STANDING
                        && !Set.of(name, Roles.ANONYMOUS).contains(hold.getPrincipal()))
                .findFirst()
                .ifPresent(other -> client.ask(
                        release(other),
                        done -> world.events()
                                .count("lease-of-another-" + done.getRejected().getCode())));
        Plan.Builder plan = Plan.newBuilder().setScheduler(name);
        plan.addGangsBuilder()
                .setName(name)
                .addPlacementsBuilder()
                .setNode(node)
                .setNodeEpoch(epoch)
                .getClaimBuilder()
                .addDevicesBuilder()
                .setMilli(1_000);
        ask(
                node,
                ttl -> Envelope.newBuilder()
                        .setHoldPlan(HoldPlan.newBuilder().setPlan(plan).setTtlMillis(ttl)));
    }

    private void ask(String node, LongFunction<Envelope.Builder> withTtl) {
        int ttl = TTL_MILLIS_MIN + world.random().nextInt(TTL_SPREAD_MILLIS);
        long until = world.events().nowMillis() + ttl - ttl / DRIFT_DIVISOR;
        Envelope.Builder command = withTtl.apply(ttl);
        int elections = world.events().counted().getOrDefault("elected", 0);
        client.ask(command, done -> {
            if (!done.getPlan().hasHold() || done.getPlan().getConflictsCount() > 0) {
                begin();
                return;
            }
            Hold hold = done.getPlan().getHold();
            world.events().count(command.hasRenewHold() ? "lease-renewed" : "lease-granted");
            if (command.hasRenewHold() && world.events().counted().getOrDefault("elected", 0) > elections) {
                world.events().count("lease-renewed-by-new-leader");
            }
            world.invariants().leased(new LeaseRules.Lease(hold.getId(), node + "/0", hold.getFencingToken(), until));
            later(() -> keep(node, hold));
        });
    }

    private void keep(String node, Hold hold) {
        if (!world.faults().over() && world.random().nextInt(ENDS_ONE_IN) > 0) {
            ask(
                    node,
                    ttl -> Envelope.newBuilder()
                            .setRenewHold(RenewHold.newBuilder()
                                    .setHold(hold.getId())
                                    .setTtlMillis(ttl)
                                    .setFencingToken(hold.getFencingToken())));
            return;
        }
        if (world.random().nextBoolean()) {
            world.invariants().leases().givenUp(hold.getId());
            client.ask(release(hold), done -> {});
        }
        begin();
    }

    private static Envelope.Builder release(Hold hold) {
        return Envelope.newBuilder().setReleaseHold(ReleaseHold.newBuilder().setHold(hold.getId()));
    }
}
