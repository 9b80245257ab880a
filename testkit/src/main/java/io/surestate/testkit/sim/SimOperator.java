package io.surestate.testkit.sim;

import io.surestate.api.node.Closures;
import io.surestate.api.node.DomainNames;
import io.surestate.api.v1.Closure;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.NodeState;
import io.surestate.log.v1.ChangeCordons;
import io.surestate.log.v1.CordonNode;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.FenceNode;
import io.surestate.log.v1.FreezeCluster;
import io.surestate.log.v1.SetCountable;
import io.surestate.log.v1.UncordonNode;
import io.surestate.log.v1.UnfreezeCluster;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.NodeEntry;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A simulated operator: powers off and fences unresponsive nodes, freezes the cluster, and cordons and uncordons nodes.
 * In the end all nodes are in service. Not thread-safe.
 */
final class SimOperator {
    private static final int PAUSE_MILLIS = 6_000;
    private static final int FROZEN_MILLIS_MAX = 8_000;
    private static final int FREEZES_ONE_IN = 3;
    private static final int CORDONS_ONE_IN = 2;
    private static final int DEADLINE_MILLIS_MAX = 20_000;

    private final SimWorld world;
    private final SimClient client;
    private final Faults faults;
    private final Set<String> keptOff = new TreeSet<>();
    /** These machines of the pool were powered off, but their fence was refused. Nobody else powers them on again. */
    private final Set<String> unfenced = new TreeSet<>();

    SimOperator(SimWorld world, SimClient client, Faults faults) {
        this.world = world;
        this.client = client;
        this.faults = faults;
    }

    void begin() {
        world.events().after(world.random().nextInt(2 * PAUSE_MILLIS), "", () -> {
            if (!faults.over()) {
                act();
            } else {
                client.look(state -> state.cordonedNodes().forEach(this::open));
                if (!unfenced.isEmpty()) {
                    client.look(this::fenceAgain);
                }
            }
            begin();
        });
    }

    /** Says again and again how many licences there are: any number at first, in the end enough. */
    void sellLicenses() {
        world.events().after(world.random().nextInt(2 * PAUSE_MILLIS), "", () -> {
            int amount =
                    faults.over() ? SimJobs.LICENSES_ENOUGH : world.random().nextInt(2 * SimJobs.LICENSES_ENOUGH);
            world.events().note("licenses " + amount);
            client.ask(
                    Envelope.newBuilder()
                            .setSetCountable(SetCountable.newBuilder()
                                    .setCountable(Countable.newBuilder()
                                            .setName(SimJobs.LICENSES)
                                            .setAmount(amount))),
                    done -> world.events().count("licenses"));
            sellLicenses();
        });
    }

    /** Whether machines of that name must not run now. */
    boolean keepsOff(String name) {
        return keptOff.contains(name);
    }

    private void act() {
        if (world.random().nextInt(CORDONS_ONE_IN) == 0) {
            client.look(this::cordonOne);
        } else if (world.random().nextInt(FREEZES_ONE_IN) > 0) {
            client.look(this::fenceOne);
        } else if (world.random().nextBoolean()) {
            world.events().note("freeze-cluster");
            client.ask(
                    Envelope.newBuilder()
                            .setFreezeCluster(FreezeCluster.newBuilder()
                                    .setForMillis(1_000 + world.random().nextInt(FROZEN_MILLIS_MAX))),
                    done -> {});
        } else {
            world.events().note("unfreeze-cluster");
            client.ask(Envelope.newBuilder().setUnfreezeCluster(UnfreezeCluster.getDefaultInstance()), done -> {});
        }
    }

    private void cordonOne(ClusterState state) {
        if (state.nodes().isEmpty() || faults.over()) {
            return;
        }
        NodeEntry entry = world.pick(List.copyOf(state.nodes()));
        String name = entry.node().getName();
        if (world.settings().has(SimFeature.FEW_DOMAINS) && world.random().nextBoolean()) {
            changeDomain(state, entry);
            return;
        }
        if (entry.cordoned() && world.random().nextInt(3) > 0) {
            open(entry);
            return;
        }
        boolean drain = world.random().nextInt(3) > 0;
        boolean deadline = drain && world.random().nextBoolean();
        world.events().note((drain ? "drain " : "cordon ") + name);
        client.ask(
                Envelope.newBuilder()
                        .setCordonNode(CordonNode.newBuilder()
                                .setNode(name)
                                .setReason("simulated")
                                .setDrain(drain)
                                .setDeadlineAfterMillis(
                                        deadline ? 1_000 + world.random().nextInt(DEADLINE_MILLIS_MAX) : 0)),
                done -> world.events().count(drain ? "drained" : "cordoned"));
    }

    /** Drains or opens the node's whole domain. */
    private void changeDomain(ClusterState state, NodeEntry member) {
        ChangeCordons.Builder change = ChangeCordons.newBuilder();
        state.nodes().stream()
                .map(NodeEntry::node)
                .filter(node -> node.getSpec()
                        .getDomainsList()
                        .equals(member.node().getSpec().getDomainsList()))
                .forEach(node -> change.addNodes(node.getName())
                        .addOwners("domain=" + DomainNames.text(node.getSpec().getDomainsList())));
        if (member.cordoned()) {
            change.getUncordonBuilder().setDrain(member.draining());
        } else {
            change.getCordonBuilder().setReason("simulated").setDrain(true);
        }
        world.events().note("change-cordons " + change.getNodesList());
        client.ask(
                Envelope.newBuilder().setChangeCordons(change),
                done -> world.events().count("domain-cordons"));
    }

    /** Removes the closures that were asked for. A node without any is uncordoned by name. */
    void open(NodeEntry entry) {
        String name = entry.node().getName();
        List<Closure> requested = entry.node().getStatus().getClosuresList().stream()
                .filter(Closures::isRequested)
                .toList();
        for (Closure closure : requested.isEmpty() ? List.of(Closure.getDefaultInstance()) : requested) {
            world.events().note("uncordon " + name);
            client.ask(
                    Envelope.newBuilder()
                            .setUncordonNode(UncordonNode.newBuilder()
                                    .setNode(name)
                                    .setOwner(closure.getOwner())
                                    .setDrain(closure.getDrain())),
                    done -> world.events().count("uncordoned"));
        }
    }

    private void fenceOne(ClusterState state) {
        List<String> silent = state.nodes().stream()
                .map(entry -> entry.node())
                .filter(node -> node.getStatus().getState() != NodeState.NODE_STATE_READY)
                .map(node -> node.getName())
                .filter(name -> !keptOff.contains(name))
                .toList();
        if (!silent.isEmpty() && !faults.over()) {
            fence(world.pick(silent));
        }
    }

    private void fenceAgain(ClusterState state) {
        for (NodeEntry entry : state.nodes()) {
            boolean stuck = entry.node().getStatus().getState() == NodeState.NODE_STATE_LOST
                    && !entry.allocations().isEmpty();
            if (stuck && unfenced.remove(entry.node().getName())) {
                fence(entry.node().getName());
            }
        }
    }

    private void fence(String name) {
        world.events().note("fence " + name);
        keptOff.add(name);
        List<SimNode> machines = world.machines().stream()
                .filter(machine -> machine.name().equals(name))
                .toList();
        machines.stream().filter(SimNode::up).forEach(SimNode::powerOff);
        client.insist(Envelope.newBuilder().setFenceNode(FenceNode.newBuilder().setNode(name)), done -> {
            world.events().count(done.hasRejected() ? "fence-refused" : "fenced");
            if (done.hasRejected()
                    && world.nodes().stream().noneMatch(node -> node.name().equals(name))) {
                unfenced.add(name);
            }
            world.events().after(faults.over() ? 1 : faults.someTime(), "", () -> {
                keptOff.remove(name);
                world.nodes().stream().filter(node -> node.name().equals(name)).forEach(faults::bringBack);
            });
        });
    }
}
