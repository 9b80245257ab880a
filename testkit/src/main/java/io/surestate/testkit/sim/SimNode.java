package io.surestate.testkit.sim;

import io.surestate.agent.core.AgentCore;
import io.surestate.agent.core.AgentIdentity;
import io.surestate.agent.core.NodeHealthService;
import io.surestate.agent.core.NodeSnapshot;
import io.surestate.agent.core.ProgressService;
import io.surestate.agent.core.TelemetrySample;
import io.surestate.agent.driver.KnownTask;
import io.surestate.agent.driver.TaskStates;
import io.surestate.agent.fake.SimulatedPower;
import io.surestate.agent.hooks.AttachStage;
import io.surestate.agent.probe.ReadinessStage;
import io.surestate.agent.stage.TaskRunner;
import io.surestate.agent.watchdog.GuardedTask;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.Telemetry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * Simulates a machine. Its tasks and watchdog live as long as one boot, its agent may come and go meanwhile. Agent and watchdog can be frozen by
 * themselves; a machine that is frozen whole is asleep, and its wake-up takes a moment in which what must die may still run. Not thread-safe.
 */
final class SimNode {
    private static final long BOOT_MILLIS_FIRST = 10_000;
    /** A machine that was asleep may take this long to kill what outlived its lease. */
    private static final long WAKE_MILLIS = 2L * SimWatchdog.ROUND_MILLIS;

    private final String name;
    private final String machine;
    private final SimWorld world;
    private final SimClock clock;
    private final SimHardware hardware;
    private final SimAttachments attachments;
    private final SimHealth health;
    private Optional<Boot> boot = Optional.empty();
    private Optional<SimAgent> agent = Optional.empty();
    private List<KnownTask> exited = List.of();
    private int boots;
    private int agents;
    private boolean asleep;
    private long awakeSinceMillis = -WAKE_MILLIS;

    private static final class Boot {
        private final int number;
        private final long sinceMillis;
        private final SimDriver driver;
        private final SimWatchdog watchdog;
        private long grantedUntilMillis;

        Boot(int number, long sinceMillis, SimDriver driver, SimWatchdog watchdog) {
            this.number = number;
            this.sinceMillis = sinceMillis;
            this.driver = driver;
            this.watchdog = watchdog;
        }
    }

    /** @param machine differs from the name where the disk is a copy of another machine's */
    SimNode(String name, String machine, SimWorld world) {
        this.name = name;
        this.machine = machine;
        this.world = world;
        this.clock = world.clock();
        this.attachments = new SimAttachments(world);
        this.health = new SimHealth(world, name);
        this.hardware = new SimHardware(
                name,
                world.settings().coresPerAgent(),
                world.settings().devicesPerAgent(),
                world.settings().has(SimFeature.POWER_BUDGET)
                        || world.settings().has(SimFeature.FABRIC_POOL));
        if (world.settings().has(SimFeature.IMEX_CHANNELS)) {
            hardware.joinNvlinkDomain();
        }
        if (world.settings().has(SimFeature.SERVICES)) {
            hardware.offerPorts();
        }
    }

    String name() {
        return name;
    }

    String machine() {
        return machine;
    }

    SimHardware hardware() {
        return hardware;
    }

    SimAttachments attachments() {
        return attachments;
    }

    boolean up() {
        return boot.isPresent();
    }

    boolean isInRepair() {
        return health.isInRepair();
    }

    boolean agentRuns() {
        return agent.isPresent();
    }

    boolean asleep() {
        return asleep;
    }

    boolean serving() {
        return agent.filter(life -> life.core().serving()).isPresent();
    }

    /** Agent and watchdog are there and awake: either of them may fail now without the other's having failed. */
    boolean sound() {
        return !asleep
                && agent.filter(life -> !life.frozen()).isPresent()
                && boot.filter(now -> now.watchdog.guards()).isPresent();
    }

    boolean hasBoot(String bootId) {
        return boot.filter(now -> bootId(now).equals(bootId)).isPresent();
    }

    private String bootId(Boot now) {
        return "boot-" + machine + "-" + now.number;
    }

    int random(int bound) {
        return world.random().nextInt(bound);
    }

    void powerOn() {
        boots++;
        SimDriver driver = new SimDriver(world, new SimDriver.Seen() {
            @Override
            public void started(DesiredTask task) {
                world.tasks().started(SimNode.this, task);
            }

            @Override
            public void ended(String allocationId) {
                world.tasks().ended(allocationId);
            }
        });
        driver.recover(exited);
        exited.forEach(task -> world.events().count("exit-outlasts-reboot"));
        boot = Optional.of(new Boot(boots, world.events().nowMillis(), driver, new SimWatchdog(this, boots)));
        startAgent();
    }

    /** Every task is dead in this moment. */
    void powerOff() {
        world.events().note("power-off " + machine);
        killAgent();
        health.powerOff();
        if (world.settings().has(SimFeature.RERUNS)) {
            boot.ifPresent(now -> exited =
                    now.driver.tasks().stream().filter(KnownTask::endedItself).toList());
        }
        boot.ifPresent(now -> now.driver.endAll());
        boot = Optional.empty();
        asleep = false;
    }

    void startAgent() {
        Boot now = boot.orElseThrow();
        agents++;
        AgentIdentity identity = new AgentIdentity(
                SimWorld.CLUSTER, name, "id-" + name, bootId(now), "agent-" + machine + "-" + agents, "0.9.0");
        NodeSnapshot picture = NodeSnapshot.of(hardware.spec());
        long firstOpenMillis = bootMillis() + random(500);
        SimPower power = new SimPower(new SimulatedPower(), world.invariants().budgets());
        agent = Optional.of(new SimAgent(
                this,
                world,
                link -> new AgentCore(
                        identity,
                        new AgentCore.Parts(
                                link,
                                runner(now, power),
                                now.watchdog,
                                request -> {},
                                () -> picture,
                                () -> world.settings().has(SimFeature.POWER_BUDGET)
                                        ? Optional.of(new TelemetrySample(
                                                        1 + bootMillis() / 1_000, Telemetry.getDefaultInstance())
                                                .withCaps(power.enforced()))
                                        : Optional.empty(),
                                new Random(world.random().nextLong()),
                                world.settings().has(SimFeature.MAINTENANCE)
                                                || world.settings().has(SimFeature.CLOSURES)
                                        ? health
                                        : NodeHealthService.NONE,
                                List::of,
                                ProgressService.NONE),
                        firstOpenMillis)));
    }

    private TaskRunner runner(Boot now, SimPower power) {
        TaskRunner runner = new TaskRunner(
                now.driver,
                List.of(
                        world.results(),
                        power,
                        new SimHooks(),
                        new AttachStage(attachments, (condition, reason) -> {}),
                        new ReadinessStage(new SimProber(world))));
        if (world.settings().has(SimFeature.FABRIC_POOL)) {
            try {
                runner.recover();
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
        return runner;
    }

    /** The agent's process is gone; its tasks go on. */
    void killAgent() {
        agent.ifPresent(life -> {
            world.events().note("kill-agent " + machine);
            life.end();
        });
        agent = Optional.empty();
    }

    void freezeAgent() {
        world.events().note("freeze-agent " + machine);
        agent.ifPresent(SimAgent::freeze);
    }

    void thawAgent() {
        agent.filter(SimAgent::frozen).ifPresent(life -> {
            world.events().note("thaw-agent " + machine);
            life.thaw();
        });
    }

    void killKeeper() {
        world.events().note("kill-keeper " + machine);
        boot.orElseThrow().watchdog.kill();
    }

    void freezeKeeper() {
        world.events().note("freeze-keeper " + machine);
        boot.orElseThrow().watchdog.freeze();
    }

    void thawKeeper() {
        boot.ifPresent(now -> now.watchdog.wake());
    }

    /** Nothing runs on the machine any more, not even its tasks; its clocks go on. */
    void fallAsleep() {
        world.events().note("freeze-machine " + machine);
        asleep = true;
    }

    void wakeUp() {
        if (asleep) {
            world.events().note("thaw-machine " + machine);
            asleep = false;
            awakeSinceMillis = world.events().nowMillis();
            boot.ifPresent(now -> now.watchdog.wake());
            agent.ifPresent(SimAgent::wake);
        }
    }

    /** The machine is asleep or just waking up. Only then may what lost its lease still be there. */
    boolean drowsy() {
        return asleep || world.events().nowMillis() - awakeSinceMillis <= WAKE_MILLIS;
    }

    /** The server of a stream is gone; the agent hears of it soon. */
    void serverGone(String server) {
        agent.ifPresent(life -> life.link().serverGone(server));
    }

    /** Breaks the agent's stream on the way. */
    void breakStream() {
        agent.ifPresent(life -> life.link().breakStream());
    }

    /** A server said that the lease goes on until then, on the boot clock. */
    void granted(long untilMillis) {
        boot.ifPresent(now -> now.grantedUntilMillis = Math.max(now.grantedUntilMillis, untilMillis));
    }

    /** Returns how far the end of the lease lies in the past. It is negative while the lease lasts. */
    long leaseOverMillis() {
        return boot.map(now -> bootMillis() - now.grantedUntilMillis).orElse(Long.MAX_VALUE);
    }

    /** Returns the time since this boot began, on a clock that does not start at 0. */
    long bootMillis() {
        return clock.countedMillis(world.events().nowMillis() - boot.orElseThrow().sinceMillis) + BOOT_MILLIS_FIRST;
    }

    /** Runs at a moment of the boot clock, if this boot lasts until then. */
    void atBootMillis(long millis, int bootNumber, Runnable work) {
        world.events().after(clock.trueMillis(millis - bootMillis()), "", () -> {
            if (boot.filter(now -> now.number == bootNumber).isPresent()) {
                work.run();
            }
        });
    }

    void kill(List<GuardedTask> tasks) {
        SimDriver driver = boot.orElseThrow().driver;
        tasks.forEach(task -> driver.fence(task.allocationId()));
        driver.poll(bootMillis());
        world.events().note("keeper-kill " + machine + " " + tasks.size());
    }

    /** Returns what really runs. */
    List<KnownTask> alive() {
        return boot.map(now -> now.driver.tasks().stream()
                        .filter(task -> !task.ended())
                        .toList())
                .orElse(List.of());
    }

    /** Says whether something runs that the end of the lease must have ended. */
    boolean outlivesLease() {
        return alive().stream().anyMatch(task -> TaskStates.stopsAtLeaseEnd(task.desired()));
    }

    /** Describes the machine for the report of a failure. */
    String describe() {
        return machine
                + boot.map(now -> " boot " + now.number + " at " + bootMillis() + " granted until "
                                + now.grantedUntilMillis + " tasks "
                                + now.driver.tasks().stream()
                                        .map(task -> task.allocationId() + " "
                                                + task.report().getState() + "#"
                                                + task.report().getTask().getAttempt())
                                        .toList())
                        .orElse(" off")
                + (asleep ? " asleep" : "")
                + agent.map(life -> " agent " + agents + (life.core().serving() ? " serving" : " not serving")
                                + (life.frozen() ? " frozen" : "") + " lease until "
                                + life.core().leaseDeadlineMillis())
                        .orElse(" no agent");
    }
}
