package io.surestate.testkit.sim;

import io.surestate.api.v1.ConfigResource;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.PoolPhase;
import io.surestate.scheduler.autoscale.ExpectedDemand;
import io.surestate.server.ServerCore;
import io.surestate.server.controller.Controller;
import io.surestate.server.provider.PoolProvider;
import io.surestate.server.subsystem.pool.PoolController;
import io.surestate.server.subsystem.pool.ProviderRunner;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.query.PoolMembers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.eclipse.jetty.server.Request;

/**
 * A node pool whose provider hangs, acts late, lies, runs out of capacity and starts machines without an agent or without devices. It must
 * never switch off a task, nor cycle, and in the end all its machines must be off. Not thread-safe.
 */
final class SimPool implements PoolProvider {
    private static final String NAME = "p";
    static final int NODES = 5;
    /** Each node may be replaced once, and be started once for a job that then runs elsewhere. */
    private static final int UNUSED_BOOTS_MAX = 2 * NODES;

    private static final int TIME_LIMIT_MILLIS = 3_000;
    private static final int FAULT_ONE_IN = 7;
    private static final int BOOT_MILLIS_MAX = 2_000;

    private final SimWorld world;
    private final Map<String, SimNode> machines = new TreeMap<>();

    /** The number of the boot of each machine that has power, with or without an agent. */
    private final Map<String, Integer> powered = new TreeMap<>();

    /** The machines that were started after the faults, and that no task has used since. */
    private final Set<String> unused = new TreeSet<>();

    private int boots;
    private int unusedBoots;

    SimPool(SimWorld world) {
        this.world = world;
        IntStream.rangeClosed(1, NODES)
                .mapToObj(number -> NAME + number)
                .forEach(name -> machines.put(name, new SimNode(name, name, world)));
    }

    /** The same job in the pool, unless an outside scheduler places it. */
    static Job named(Job job) {
        Job.Builder changed = job.toBuilder();
        if (job.getSpec().getScheduler().isEmpty()) {
            changed.getSpecBuilder().addPools(NAME);
        }
        return changed.build();
    }

    List<SimNode> machines() {
        return List.copyOf(machines.values());
    }

    void begin() {
        new SimResources(world)
                .keep(
                        this::declared,
                        state -> PoolMembers.pools(state).values().stream()
                                .anyMatch(pool -> pool.getMaximum() == NODES));
    }

    private ConfigResource declared() {
        boolean shrinks = world.settings().has(SimFeature.RESOURCE_CHANGES)
                && !world.faults().over()
                && random(3) == 0;
        return ResourceKinds.POOL
                .wrap(ResourceKinds.POOL.admit(NodePool.newBuilder()
                        .setName(NAME)
                        .setProvider(NAME)
                        .addAllNodes(machines.keySet())
                        .setMaximum(shrinks ? random(NODES) : NODES)
                        .setIdleTimeMillis(1_000)
                        .setBootTimeoutMillis(6_000)
                        .setBackoffMillis(2_000)
                        .build()))
                .build();
    }

    /** A task has run on this machine, or has read results from it. */
    void used(String name) {
        unused.remove(name);
    }

    Controller controller(SimServer server, ServerCore core, Executor loop) {
        int life = server.life();
        Executor calls = call -> world.events().after(fault("hang") ? 3 * TIME_LIMIT_MILLIS : random(50), "", () -> {
            if (server.life() != life || !server.runs()) {
                return;
            }
            if (!world.faults().over() && random(10 * FAULT_ONE_IN) == 0) {
                world.events().note("pool-leader-killed " + server.id());
                world.faults().crash(server);
            } else {
                call.run();
            }
        });
        return new PoolController(
                core.controllerContext(),
                core.scheduling(),
                ExpectedDemand.NONE,
                loop,
                Map.of(NAME, new ProviderRunner(this, calls, Duration.ofMillis(TIME_LIMIT_MILLIS))));
    }

    @Override
    public Set<String> list(String pool, List<String> nodes) {
        return fault("lie") ? machines.keySet() : new TreeSet<>(powered.keySet());
    }

    @Override
    public NoCapacity add(Request request) throws IOException {
        if (fault("no-capacity")) {
            return new NoCapacity(Set.copyOf(request.nodes()), "");
        }
        act(() -> request.nodes().forEach(this::powerOn));
        return NoCapacity.NONE;
    }

    @Override
    public void remove(Request request) throws IOException {
        act(() -> request.nodes().forEach(this::powerOff));
    }

    @Override
    public Set<String> status(String pool, List<String> nodes) {
        boolean lies = fault("lie");
        return nodes.stream().filter(node -> lies || !powered.containsKey(node)).collect(Collectors.toSet());
    }

    private void act(Runnable effect) throws IOException {
        if (fault("late")) {
            world.events().after(random(TIME_LIMIT_MILLIS - 100), "", effect);
            throw new IOException("timed out");
        }
        if (!fault("lie")) {
            effect.run();
        }
    }

    private void powerOn(String name) {
        Integer boot = ++boots;
        if (powered.putIfAbsent(name, boot) != null || fault("never-registers")) {
            return;
        }
        world.events().after(random(BOOT_MILLIS_MAX), "", () -> {
            if (boot.equals(powered.get(name)) && !world.operator().keepsOff(name)) {
                world.events().note("pool-on " + name);
                SimHardware hardware = machine(name).hardware();
                // The pool has no template, so its first boot is all that it can know.
                hardware.keep(hasRegistered() && fault("boots-without-devices") ? 0 : hardware.devices());
                machine(name).powerOn();
                if (world.faults().over()) {
                    unused.add(name);
                }
            }
        });
    }

    private boolean hasRegistered() {
        return world.leader().stream()
                .flatMap(leader -> leader.applyLoop().views().newest().state().nodes().stream())
                .anyMatch(entry -> PoolMembers.member(entry).getBootMillis() > 0
                        && entry.node().getSpec().getDevicesCount() > 0);
    }

    private void powerOff(String name) {
        SimNode machine = machine(name);
        world.invariants().expect(machine.alive().isEmpty(), "the pool switched off tasks: " + machine.describe());
        powered.remove(name);
        unusedBoots += unused.remove(name) ? 1 : 0;
        world.invariants()
                .expect(
                        unusedBoots <= UNUSED_BOOTS_MAX,
                        "the pool cycles: " + unusedBoots + " nodes were started and stopped unused");
        if (machine.up()) {
            world.events().note("pool-off " + name);
            machine.powerOff();
        }
    }

    /** Empty = every machine is off, and the cluster knows it. */
    Optional<String> unfinished() {
        ClusterState state = world.servers()
                .get(0)
                .core()
                .orElseThrow()
                .applyLoop()
                .views()
                .newest()
                .state();
        List<String> phases = state.nodes().stream()
                .filter(entry -> entry.node().getStatus().hasPoolMember())
                .filter(entry -> PoolMembers.phase(entry) != PoolPhase.POOL_PHASE_OFF)
                .map(entry -> entry.node().getName() + " " + PoolMembers.phase(entry))
                .toList();
        return powered.isEmpty() && phases.isEmpty()
                ? Optional.empty()
                : Optional.of("powered: " + powered.keySet() + ", not off: " + phases);
    }

    private SimNode machine(String name) {
        return Objects.requireNonNull(machines.get(name));
    }

    private boolean fault(String kind) {
        boolean happens = !world.faults().over() && random(FAULT_ONE_IN) == 0;
        if (happens) {
            world.events().note("pool-" + kind + " " + NAME);
        }
        return happens;
    }

    private int random(int bound) {
        return world.random().nextInt(bound);
    }
}
