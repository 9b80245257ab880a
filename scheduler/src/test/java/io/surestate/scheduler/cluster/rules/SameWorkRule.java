package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobPhase;
import io.surestate.api.v1.LeaseEnd;
import io.surestate.api.v1.TaskGroup;
import io.surestate.scheduler.cluster.TestCluster;
import io.surestate.scheduler.virtual.VirtualCluster;
import io.surestate.statemachine.job.JobTimers;
import io.surestate.statemachine.state.JobEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** Checks rule 4: the same work is treated the same. Each check goes on twice from the state at the end of a scenario. */
record SameWorkRule(Findings findings, Driver base, JobGenerator jobs, Dice dice) {
    /** One of the two runs that are compared. */
    private record Branch(Driver driver, Narrator narrator) {}

    private Branch branch(VirtualCluster cluster) {
        Narrator narrator = new Narrator();
        return new Branch(
                new Driver(
                        base.hosts,
                        cluster,
                        new Driver.Mode(true, base.mode.learns(), base.mode.localCheckpoints(), base.mode.defect()),
                        narrator),
                narrator);
    }

    /** Queues the work behind some rivals, and then ends what ran before, so that they all compete for the nodes at once. */
    void checkArray() {
        Job work = jobs.plain();
        Job rival = jobs.plain();
        if (!JobActions.isAdmitted(base, work) || !JobActions.isAdmitted(base, rival)) {
            return;
        }
        int count = dice.between(2, 6);
        int rivals = dice.between(0, 4);
        Job named = work.toBuilder().setName("work").build();
        Job.Builder elements = named.toBuilder();
        elements.getSpecBuilder().getArrayBuilder().setIndices("0-" + (count - 1));
        Function<Branch, Map<String, Object>> asSingles =
                branch -> compete(branch, rival, rivals, () -> submitCopies(branch, named, count));

        Branch array = branch(base.copy());
        Map<String, Object> ofArray =
                compete(array, rival, rivals, () -> new JobActions(array.driver).submit(elements.build()));
        Branch singles = branch(base.copy());
        Map<String, Object> ofSingles = asSingles.apply(singles);
        if (!ofArray.equals(ofSingles)) {
            singles = branch(base.copy());
            singles.driver
                    .queue()
                    .endPlansAfter(job ->
                            array.narrator.wasFollowedByElements(job.getName().replace("work-", "work_")));
            ofSingles = asSingles.apply(singles);
            findings.excuses(Corner.ELEMENTS_START_IN_SEVERAL_PASSES, ofArray.equals(ofSingles));
        }
        compare(Check.ARRAY_IS_LIKE_SINGLE_JOBS, array, singles, Standing.differences(ofArray, ofSingles));
    }

    /** Returns the outcome before and after the earlier jobs have ended. */
    private Map<String, Object> compete(Branch branch, Job rival, int rivals, Runnable submission) {
        submitCopies(branch, rival, rivals);
        submission.run();
        Map<String, Object> outcome = new TreeMap<>();
        outcome(branch).forEach((name, value) -> outcome.put("at first " + name, value));
        branch.driver.history.note("cancel the jobs that ran before");
        cancel(branch.driver.cluster, job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_RUNNING);
        outcome.putAll(outcome(branch));
        return outcome;
    }

    private static void submitCopies(Branch branch, Job job, int count) {
        for (int copy = 0; copy < count; copy++) {
            new JobActions(branch.driver)
                    .submit(job.toBuilder().setName(job.getName() + "-" + copy).build());
        }
    }

    /** Cancels the selected jobs of the base state. */
    private void cancel(VirtualCluster cluster, Predicate<Job> selected) {
        base.state().jobs().stream()
                .map(JobEntry::job)
                .filter(selected)
                .filter(job -> cluster.state()
                        .job(job.getUid())
                        .filter(entry -> !JobTimers.isEnding(entry.job()))
                        .isPresent())
                .forEach(job -> JobActions.cancel(cluster, job));
    }

    private static Map<String, Object> outcome(Branch branch) {
        branch.driver.pause();
        Map<String, Object> outcome =
                new TreeMap<>(Standing.of(branch.driver, job -> !job.getName().startsWith("work")));
        outcome.put(
                "running work",
                Standing.of(branch.driver, job -> job.getName().startsWith("work")).values().stream()
                        .filter(standing -> standing.tasks() > 0)
                        .count());
        return outcome;
    }

    void checkOrderOfGroups() {
        Job job = jobs.withGroups();
        if (!JobActions.isAdmitted(base, job)) {
            return;
        }
        List<TaskGroup> groups = new ArrayList<>(job.getSpec().getGroupsList());
        Collections.rotate(groups, 1);
        Job.Builder permuted = job.toBuilder();
        permuted.getSpecBuilder().clearGroups().addAllGroups(groups);
        compareStart(Check.ORDER_OF_GROUPS_IS_IRRELEVANT, base.copy(), job, base.copy(), permuted.build());
    }

    /** Compares a node that is cordoned with one that is lost while its tasks may still run. Neither can get new tasks. */
    void checkLostNode() {
        Model model = Model.of(base);
        List<Host> hosts = base.hosts.stream()
                .filter(host -> (model.inService & host.bit()) != 0)
                .filter(host -> keepsItsGangs(host, model) && !bindsChannels(host, model))
                .toList();
        Job.Builder claimant = jobs.plain().toBuilder();
        claimant.getSpecBuilder().setPriority(20);
        if (hosts.isEmpty() || !JobActions.isAdmitted(base, claimant.build())) {
            return;
        }
        Host host = dice.of(hosts);
        VirtualCluster cordoned = base.copy();
        VirtualCluster lost = base.copy();
        NodeActions.suspect(lost, host);
        for (VirtualCluster cluster : List.of(cordoned, lost)) {
            cancel(
                    cluster,
                    job -> job.getStatus().getPhase() == JobPhase.JOB_PHASE_PENDING
                            || job.getStatus().hasArray());
            NodeActions.cordon(cluster, host);
            cluster.advance(base.now() + TestCluster.MINUTE / 2);
        }
        if (base.state().node(host.name()).orElseThrow().allocations().stream()
                .allMatch(one -> one.getOnLeaseEnd() == LeaseEnd.LEASE_END_KEEP)) {
            Controllers.lose(lost, host.name());
            base.history.note("cancel arrays and waiting jobs; " + host.name()
                    + " is cordoned in the first run, and lost in the second");
            compareStart(Check.LOST_NODE_PROTECTS_NO_VICTIM, cordoned, claimant.build(), lost, claimant.build());
        }
    }

    /** Returns whether the node has a task of a gang that also has other nodes, and no replica, whose loss its service would feel. */
    private static boolean keepsItsGangs(Host host, Model model) {
        List<Gang> gangs = model.gangs.stream()
                .filter(gang -> (Held.nodes(gang.held()) & host.bit()) != 0)
                .toList();
        return gangs.stream().anyMatch(gang -> Held.nodes(gang.held()) != host.bit())
                && gangs.stream().allMatch(gang -> gang.running() && !gang.job().hasReplicaOf());
    }

    /** A cancelled element keeps its IMEX channel on a lost node, and a member there no longer ties its named channel to the rack. */
    private static boolean bindsChannels(Host host, Model model) {
        return host.equipment().channels() > 0
                && model.gangs.stream()
                        .filter(gang -> (Held.nodes(gang.held()) & host.bit()) != 0)
                        .anyMatch(gang -> gang.job().hasElement()
                                || !gang.spec().getImexChannel().isEmpty());
    }

    private void compareStart(Check check, VirtualCluster one, Job ofOne, VirtualCluster other, Job ofOther) {
        Branch first = branch(one);
        Branch second = branch(other);
        new JobActions(first.driver).submit(ofOne);
        new JobActions(second.driver).submit(ofOther);

        first.driver.pause();
        second.driver.pause();
        Function<Branch, Map<String, ?>> outcome = branch -> Map.of(
                ofOne.getName(),
                branch.narrator
                        .victimsOf(ofOne)
                        .map(victims -> "starts with " + victims)
                        .orElse("waits"));
        String differences = Standing.differences(outcome.apply(first), outcome.apply(second));
        boolean bothStart = first.narrator.victimsOf(ofOne).isPresent()
                && second.narrator.victimsOf(ofOne).isPresent();
        long elastic = ofOne.getSpec().getGroupsList().stream()
                .filter(group -> Slot.minimum(group) < group.getCount())
                .count();
        if (differences.isEmpty()
                || !findings.excuses(Corner.FIRST_ELASTIC_GROUP_GETS_MOST, bothStart && elastic > 1)) {
            compare(check, first, second, differences);
        }
    }

    private void compare(Check check, Branch first, Branch second, String differences) {
        findings.check(
                check,
                differences.isEmpty(),
                () -> differences + "\n" + Descriptions.of(Model.of(base))
                        + Descriptions.run("first run, under a new leader", first.driver)
                        + Descriptions.run("second run", second.driver));
    }
}
