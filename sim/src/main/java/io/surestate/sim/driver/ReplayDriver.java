package io.surestate.sim.driver;

import io.surestate.api.v1.GangPlacement;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.Plan;
import io.surestate.log.v1.CancelJob;
import io.surestate.log.v1.Envelope;
import io.surestate.scheduler.cluster.ClusterQueue;
import io.surestate.scheduler.view.NodeSignals;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.scheduler.virtual.VirtualScheduler;
import io.surestate.sim.external.ExternalScheduler;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Runs the servers' scheduler, a {@link ClusterQueue} on the real ledger, in virtual time. It takes the place of the
 * leader's loop, the clock and the agents, so that a replay only has to say what arrives and to measure the result:
 *
 * <pre>{@code
 * for (Arrival arrival : trace) {
 *     driver.advanceTo(arrival.millis());
 *     driver.submit(arrival.job(), gang -> arrival.runMillis());
 * }
 * driver.runWhile(() -> driver.scheduled() > 0);
 * }</pre>
 *
 * <p>These rules always hold:
 *
 * <ul>
 *   <li>Only the queue starts and preempts jobs, and the ledger checks each plan. The queue learns a run time only when
 *       the job has ended.
 *   <li>Time never goes back, and the same calls give the same result. Decisions, starts and stops take no time.
 *   <li>At one instant, runs end first. Then come the actions of {@link #at}, then the caller's submissions, and then
 *       one pass, which sees them all.
 *   <li>While jobs wait, a pass also runs when an advance reservation begins or ends, when a preemption is due, and at
 *       least every hour, unless {@link ReplayHooks} choose other times. A leader also looks at a blocked queue every
 *       few seconds, which would take millions of passes for a year's log.
 * </ul>
 *
 * <p>A job passes through as follows. {@link #submit} writes it to the ledger, where it waits. When a pass places it,
 * the driver asks its {@link SimulatedJob} how long it runs, and schedules its end. If a later plan preempts it, that end
 * is dropped and the job waits again. When the clock reaches its end, the driver reports its tasks as succeeded, and
 * the next pass gives its resources to others. Only a preemption, {@link #loseNode} or the caller cuts a run short.
 * The queue plans with time limits, but the driver does not enforce them.
 *
 * <p>A job that is submitted straight to the cluster is placed too, but its caller must end it. Not thread-safe.
 */
public final class ReplayDriver {
    /** Time alone changes the order of the queue, so waiting jobs get a pass at least this often. */
    public static final long TICK_MILLIS = 3_600_000;

    private record End(long millis, String uid) {}

    private record Action(long millis, long order, Runnable work) {}

    private final VirtualCluster cluster;
    private final ClusterQueue queue;
    private final VirtualScheduler scheduler;
    private final ReplayHooks hooks;
    private final Map<String, SimulatedJob> unfinished = new HashMap<>();
    private final Map<String, End> running = new HashMap<>();
    private final TreeSet<End> ends =
            new TreeSet<>(Comparator.comparingLong(End::millis).thenComparing(End::uid));
    private final PriorityQueue<Action> actions =
            new PriorityQueue<>(Comparator.comparingLong(Action::millis).thenComparingLong(Action::order));
    private Optional<ExternalScheduler> external = Optional.empty();
    private long actionsAdded;
    private boolean passDue;

    /** Creates a driver with the servers' policy. */
    public ReplayDriver(VirtualCluster cluster, ReplayHooks hooks) {
        this(cluster, new ClusterQueue(new SplittableRandom(1)), hooks);
    }

    /** Creates a driver for a new queue, which may have another policy. */
    public ReplayDriver(VirtualCluster cluster, ClusterQueue queue, ReplayHooks hooks) {
        this.cluster = cluster;
        this.queue = queue;
        this.scheduler = new VirtualScheduler(cluster, queue);
        this.hooks = hooks;
    }

    /** Lets a user's scheduler take the place of the queue. The caller does so before the first job, and closes it. */
    public void delegateTo(ExternalScheduler other) {
        external = Optional.of(other);
    }

    /** Lets the queue see what nodes report, which is nothing otherwise. */
    public void observe(NodeSignals signals) {
        scheduler.observe(signals);
    }

    /** Returns the queue, which knows the cluster as of the last {@link #pass} or {@link #sync}. */
    public ClusterQueue queue() {
        return queue;
    }

    /** Shows the queue the present state and time, without a pass. */
    public void sync() {
        scheduler.sync();
    }

    /** Submits a job now, and returns its uid. */
    public String submit(Job job, SimulatedJob model) {
        String uid = external.isPresent()
                ? external.get().submit(job)
                : cluster.submit(job).getUid();
        unfinished.put(uid, model);
        passDue = true;
        return uid;
    }

    /** Ends a running job now, as succeeded. */
    public void finish(String uid) {
        cluster.finish(uid);
        // A batch job has left the ledger by now, but the tasks of a service would start again.
        cancel(uid);
    }

    /** Takes a job out of the cluster, unless it has ended already. */
    public void cancel(String uid) {
        SimulatedJob model = unfinished.remove(uid);
        if (model == null) {
            return;
        }
        dropEnd(uid);
        cluster.state().job(uid).ifPresent(entry -> {
            cluster.apply(Envelope.newBuilder()
                    .setCancelJob(CancelJob.newBuilder()
                            .setTenant(entry.job().getTenant())
                            .setJob(uid)));
            cluster.stop(uid);
        });
        passDue = true;
        model.ended();
    }

    /** Fences a node now. Its jobs stop and wait again, unless they may not restart. The node returns by registering. */
    public void loseNode(String name) {
        List<String> uids = cluster.state().node(name).orElseThrow().allocations().stream()
                .map(allocation -> allocation.getTask().getJobUid())
                .distinct()
                .toList();
        cluster.fence(name, "simulated failure");
        for (String uid : uids) {
            cluster.stop(uid);
            cluster.state()
                    .job(uid)
                    .ifPresentOrElse(
                            entry -> {
                                // An elastic gang runs on without the node.
                                if (entry.job().getStatus().getPhase() != JobPhase.JOB_PHASE_RUNNING) {
                                    interrupt(uid);
                                }
                            },
                            () -> cancel(uid));
        }
        passDue = true;
    }

    /** Schedules an action, such as the boot of a node. Actions of one instant run in the order of these calls. */
    public void at(long millis, Runnable work) {
        actions.add(new Action(millis, actionsAdded++, work));
    }

    /** Returns the number of jobs from {@link #submit} that wait or run. */
    public int unfinished() {
        return unfinished.size();
    }

    /** Returns the number of jobs from {@link #submit} that wait. */
    public int waiting() {
        return unfinished.size() - running.size();
    }

    /** Returns the number of ends and actions that are still to come. */
    public int scheduled() {
        return ends.size() + actions.size();
    }

    /** Plays everything up to this time, except for the pass at this time, so that the caller can submit before it. */
    public void advanceTo(long millis) {
        do {
            if (passDue && cluster.timeMillis() < millis) {
                pass();
            }
            moveClock(Math.min(millis, nextStepMillis()));
            playDueEvents();
        } while (cluster.timeMillis() < millis);
    }

    /**
     * Plays on for as long as the condition holds after a pass.
     *
     * @throws IllegalStateException the condition holds, but nothing more can happen
     */
    public void runWhile(BooleanSupplier condition) {
        if (passDue) {
            pass();
        }
        while (condition.getAsBoolean()) {
            long next = nextStepMillis();
            if (next == Long.MAX_VALUE) {
                throw new IllegalStateException("the replay has no further event, and " + waiting() + " jobs wait");
            }
            moveClock(next);
            playDueEvents();
            pass();
        }
    }

    /** Plays the events of several clusters on one clock, up to and including this time. Each event causes a pass in all. */
    public static void runTogether(List<ReplayDriver> drivers, long untilMillis) {
        drivers.stream().filter(driver -> driver.passDue).forEach(ReplayDriver::pass);
        while (true) {
            long next = drivers.stream()
                    .mapToLong(ReplayDriver::nextStepMillis)
                    .min()
                    .orElseThrow();
            if (next == Long.MAX_VALUE || next > untilMillis) {
                return;
            }
            drivers.forEach(driver -> driver.moveClock(next));
            drivers.forEach(ReplayDriver::playDueEvents);
            drivers.forEach(ReplayDriver::pass);
        }
    }

    /** Runs the scheduler now, for a caller that needs its decisions before time goes on. */
    public void pass() {
        external.ifPresentOrElse(other -> other.settle(this::committing), () -> scheduler.settle(this::committing));
        passDue = false;
        hooks.afterPass();
    }

    /** Returns the time of the next end, action or timer, or {@link Long#MAX_VALUE}. */
    private long nextStepMillis() {
        long timer = Math.min(
                Math.min(queue.nextCalendarChangeMillis(), queue.nextPreemptionMillis()),
                Math.min(queue.nextDomainWaitEndMillis(), cluster.timeMillis() + TICK_MILLIS));
        long end = ends.isEmpty() ? Long.MAX_VALUE : ends.first().millis();
        long action = actions.isEmpty() ? Long.MAX_VALUE : actions.element().millis();
        long wake = external.map(ExternalScheduler::wakeMillis)
                .filter(millis -> millis > cluster.timeMillis())
                .orElse(Long.MAX_VALUE);
        return Math.min(
                Math.min(Math.min(end, action), wake), hooks.wakeMillis(waiting() > 0 ? timer : Long.MAX_VALUE));
    }

    private void moveClock(long millis) {
        if (millis > cluster.timeMillis()) {
            hooks.elapsing(millis - cluster.timeMillis());
            cluster.advance(millis);
        }
    }

    private void playDueEvents() {
        while (!ends.isEmpty() && ends.first().millis() <= cluster.timeMillis()) {
            finish(ends.first().uid());
        }
        while (!actions.isEmpty() && actions.element().millis() <= cluster.timeMillis()) {
            actions.remove().work().run();
        }
        passDue = true;
    }

    private void committing(Plan plan) {
        scheduler.victims(plan).stream()
                .filter(victim -> scheduler.stops(plan, victim))
                .forEach(victim -> interrupt(victim.getUid()));
        for (GangPlacement gang : plan.getGangsList()) {
            String uid = gang.getJobUid();
            SimulatedJob model = unfinished.get(uid);
            if (model != null && gang.getPlacementsCount() > 0 && !running.containsKey(uid)) {
                long run = model.start(gang);
                End end = new End(run == SimulatedJob.UNTIL_FINISHED ? run : cluster.timeMillis() + run, uid);
                running.put(uid, end);
                ends.add(end);
            }
        }
    }

    private void interrupt(String uid) {
        if (dropEnd(uid)) {
            Objects.requireNonNull(unfinished.get(uid)).preempted();
        }
    }

    /** Forgets the end of a job's run, and returns whether the job was running. */
    private boolean dropEnd(String uid) {
        End end = running.remove(uid);
        return end != null && ends.remove(end);
    }
}
