package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Job;
import io.surestate.scheduler.cluster.TestCluster;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Generates what happens to one part. */
final class EventGenerator {
    final JobGenerator jobs;

    private final Dice dice;
    private final ExtraGenerator extras;
    private final Part part;
    private final int number;
    /** These events follow the last one, before any that is drawn. */
    private final Deque<Scenario.Event> following = new ArrayDeque<>();

    /** This has an entry for each chance of each kind of event. */
    private final List<Supplier<Scenario.Event>> kinds = new ArrayList<>();

    /** @param oneTenant keeps jobs from ending early, from which the tenant's predictions in the other part would learn */
    EventGenerator(Dice dice, ExtraGenerator extras, Theme theme, Part part, int number, boolean oneTenant) {
        this.dice = dice;
        this.extras = extras;
        this.part = part;
        this.number = number;
        this.jobs = new JobGenerator(dice, extras, theme, part);
        int faults = theme == Theme.FAULTS || theme == Theme.BROKEN_SLICES ? 5 : 0;
        add(theme == Theme.BROKEN_SLICES ? 25 : 45, () -> submit(jobs.next()));
        add(dice.rate(3), this::array);
        add(dice.rate(2), this::service);
        add(15, () -> pass(dice.of(10, 30, 60, 180, 360, 360, 900, 1_800, 3_600) * 1_000L));
        add(dice.rate(1), () -> new Scenario.Event(-1, EventGenerator::newLeader));
        add(7, () -> onJob(oneTenant ? JobActions::cancel : JobActions::finish));
        add(2, () -> onJob(JobActions::cancel));
        add(dice.rate(3), () -> onJob(JobActions::checkpoint));
        add(dice.rate(3) + faults, () -> onJob(JobActions::crash));
        add(dice.rate(3), this::priority);
        add(dice.rate(2), () -> onNode(NodeActions::cordon));
        add(dice.rate(2) + faults, this::drain);
        add(dice.rate(2), () -> onNode(NodeActions::silence));
        add(dice.rate(2) + faults, () -> onNode(NodeActions::fence));
        add(4 + 2 * faults, this::repair);
        add(dice.rate(3) + faults, this::window);
        add(theme == Theme.MAXIMA ? 12 : 2, this::overtaking);
        add(theme == Theme.BROKEN_SLICES ? 25 : 1, this::brokenSlice);
        add(theme == Theme.FAULTS ? 12 : 1, this::crashOfSenior);
    }

    private void add(int chances, Supplier<Scenario.Event> kind) {
        kinds.addAll(Collections.nCopies(chances, kind));
    }

    Scenario.Event next() {
        return following.isEmpty() ? dice.of(kinds).get() : following.remove();
    }

    private Scenario.Event event(Consumer<Driver> action) {
        return new Scenario.Event(number, action);
    }

    /** A class refuses a job that exceeds its limits by itself. */
    private Scenario.Event admitted(Job job, Consumer<JobActions> action) {
        return event(driver -> {
            if (JobActions.isAdmitted(driver, job)) {
                action.accept(new JobActions(driver));
            }
        });
    }

    private Scenario.Event submit(Job job) {
        Job submitted = extras.submitted(job);
        return admitted(submitted, actions -> actions.submit(submitted));
    }

    /** An urgent job has time to get its reservations, and then a small one of its tenant arrives. It may need the whole maximum. */
    private Scenario.Event overtaking() {
        Job.Builder urgent = jobs.next().toBuilder();
        part.tenants().stream()
                .filter(tenant -> tenant.getName().equals(urgent.getTenant()) && tenant.hasMax())
                .findFirst()
                .ifPresent(tenant -> JobGenerator.resize(
                        urgent, (int) tenant.getMax().getDevices(0).getAmount()));
        urgent.getSpecBuilder().setPriority(15);
        following.add(submit(urgent.build()));
        following.add(pass(6 * TestCluster.MINUTE));
        following.add(submit(jobs.small(urgent.getTenant()).build()));
        return submit(jobs.small(urgent.getTenant()).build());
    }

    /** A slice loses a task for longer than it waits for a replacement. */
    private Scenario.Event brokenSlice() {
        following.add(pass(TestCluster.MINUTE / 4));
        return onJob(JobActions::breakSlice);
    }

    /** A job restarts after later ones of its tenant have taken what was free, and then any tenant wants a place. */
    private Scenario.Event crashOfSenior() {
        Job.Builder senior = jobs.small(dice.of(part.submitters()));
        senior.getSpecBuilder().getCheckpointBuilder().setIntervalMillis(10 * TestCluster.MINUTE);
        Job.Builder juniors = jobs.plain().toBuilder().setTenant(senior.getTenant());
        juniors.getSpecBuilder().getArrayBuilder().setIndices("0-5");
        following.add(submit(juniors.build()));
        if (dice.percent(30)) {
            following.add(window());
        }
        following.add(event(driver -> new JobActions(driver).crash(new JobActions.Pick(senior.getName(), 0))));
        following.add(submit(jobs.plain()));
        return submit(senior.build());
    }

    private Scenario.Event array() {
        Job.Builder job = jobs.plain().toBuilder();
        job.getSpecBuilder().getArrayBuilder().setIndices("0-" + dice.between(1, 4));
        return submit(job.build());
    }

    private Scenario.Event service() {
        Job.Builder template = jobs.plain().toBuilder();
        template.getSpecBuilder().clearTimeLimitMillis();
        int replicas = dice.between(2, 3);
        int minReady = dice.between(0, replicas - 1);
        return admitted(template.build(), actions -> actions.createService(template.build(), replicas, minReady));
    }

    private static Scenario.Event pass(long millis) {
        return new Scenario.Event(-1, driver -> driver.pass(millis));
    }

    private static void newLeader(Driver driver) {
        driver.history.note("new leader");
        driver.newLeader();
    }

    private Scenario.Event onJob(BiConsumer<JobActions, JobActions.Pick> action) {
        JobActions.Pick pick = new JobActions.Pick(part.prefix(), dice.between(0, 999));
        return event(driver -> action.accept(new JobActions(driver), pick));
    }

    private Scenario.Event priority() {
        int priority = dice.of(-5, 0, 5, 10);
        return onJob((actions, pick) -> actions.setPriority(pick, priority));
    }

    private Scenario.Event onNode(BiConsumer<NodeActions, Host> action) {
        Host host = dice.of(part.hosts());
        return event(driver -> action.accept(new NodeActions(driver), host));
    }

    private Scenario.Event drain() {
        long deadline = dice.of(0, 1, 10) * TestCluster.MINUTE;
        return onNode((actions, host) -> actions.drain(host, deadline));
    }

    private Scenario.Event repair() {
        List<Host> hosts = dice.some(part.hosts());
        return event(driver -> new NodeActions(driver).repair(hosts));
    }

    private Scenario.Event window() {
        List<Host> hosts = dice.some(dice.some(part.hosts()));
        List<String> tenants = dice.percent(50) ? List.of() : List.of(dice.of(part.submitters()));
        long after = dice.of(0, 5, 20, 90, 600) * TestCluster.MINUTE;
        long millis = dice.of(10, 60) * TestCluster.MINUTE;
        return event(driver -> new NodeActions(driver).reserve(hosts, tenants, after, millis));
    }
}
