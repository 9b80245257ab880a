package io.surestate.testkit.sim;

import io.surestate.api.ElementName;
import io.surestate.api.IndexSet;
import io.surestate.api.StagedFiles;
import io.surestate.api.v1.Job;
import io.surestate.log.v1.AmendJob;
import io.surestate.log.v1.Envelope;
import io.surestate.log.v1.FinishedJob;
import io.surestate.statemachine.StateView;
import io.surestate.statemachine.state.JobEntry;
import java.util.List;
import java.util.Random;

/** A user who changes single elements and throttles, and requeues what has finished. In the end no job is held. Not thread-safe. */
final class SimElementChanges {
    private static final int PAUSE_MILLIS = 2_000;
    private static final int FINISHED_READ = 20;

    private final SimWorld world;

    SimElementChanges(SimWorld world) {
        this.world = world;
    }

    void begin() {
        world.events().after(1 + world.random().nextInt(PAUSE_MILLIS), "", () -> {
            world.leader().ifPresent(leader -> act(leader.applyLoop().views().newest()));
            begin();
        });
    }

    private void act(StateView view) {
        List<Job> jobs = view.state().jobs().stream().map(JobEntry::job).toList();
        List<Job> arrays =
                jobs.stream().filter(job -> job.getStatus().hasArray()).toList();
        if (world.faults().over()) {
            jobs.stream()
                    .filter(job -> job.getSpec().getHeld())
                    .forEach(job -> amend(
                            "release", job, job.getUid(), AmendJob.newBuilder().setHeld(false)));
        } else if (arrays.isEmpty() || world.random().nextInt(4) == 0) {
            requeueFinished(view);
        } else {
            change(world.pick(arrays));
        }
    }

    private void change(Job array) {
        Random random = world.random();
        int last = IndexSet.parse(array.getSpec().getArray().getIndices()).max();
        String element = new ElementName(array.getUid(), random.nextInt(last + 1)).toString();
        AmendJob.Builder change = AmendJob.newBuilder();
        switch (random.nextInt(5)) {
            case 0 -> amend("element-hold", array, element, change.setHeld(true));
            case 1 -> amend("element-release", array, element, change.setHeld(false));
            case 2 -> amend("element-priority", array, element, change.setPriority(random.nextInt(3)));
            case 3 -> changeSeveral(array, last);
            default -> {
                change.getChangesBuilder().setMaxRunning(random.nextInt(3));
                amend("throttle", array, array.getUid(), change);
            }
        }
    }

    /** Holds or releases some elements, and cancels a range of them, in one command. */
    private void changeSeveral(Job array, int last) {
        Random random = world.random();
        Envelope.Builder command = Envelope.newBuilder();
        for (int index = random.nextInt(last + 1); index <= last; index += 1 + random.nextInt(3)) {
            command.getChangeJobsBuilder()
                    .addChangesBuilder()
                    .getUpdateBuilder()
                    .setTenant(array.getTenant())
                    .setJob(new ElementName(array.getUid(), index).toString())
                    .setHeld(random.nextBoolean());
        }
        int first = random.nextInt(last + 1);
        command.getChangeJobsBuilder()
                .addChangesBuilder()
                .getCancelElementsBuilder()
                .setIndices(first + "-" + (first + random.nextInt(2)))
                .getArrayBuilder()
                .setTenant(array.getTenant())
                .setJob(array.getUid());
        ask("several", array.getUid(), command);
    }

    /** Leaves out what the leader would refuse. */
    private void requeueFinished(StateView view) {
        List<Job> finished = view.history().jobsBefore("", FINISHED_READ).stream()
                .filter(job -> !job.getStatus().hasArray() && !job.hasReplicaOf())
                .filter(job -> !StagedFiles.areNeededBy(job.getSpec()))
                .filter(job -> view.state().nodes().stream()
                        .flatMap(node -> node.allocations().stream())
                        .noneMatch(held -> held.getTask().getJobUid().equals(job.getUid())))
                .toList();
        if (finished.isEmpty()) {
            return;
        }
        Job job = world.pick(finished);
        Envelope.Builder command = Envelope.newBuilder();
        FinishedJob.Builder read = command.getRequeueJobBuilder()
                .setTenant(job.getTenant())
                .setJob(job.getUid())
                .getFinishedBuilder()
                .setJob(job)
                .setDeletionsBefore(view.state().meta().getHistoryDeletions())
                .setRequeuesBefore(view.state().meta().getHistoryRequeues());
        String array = job.getElement().getArrayUid();
        if (job.hasElement() && view.state().job(array).isEmpty()) {
            view.history().job(array).ifPresent(read::setArray);
        }
        ask("requeue-finished", job.getUid(), command);
    }

    private void amend(String what, Job owner, String job, AmendJob.Builder change) {
        ask(
                what,
                job,
                Envelope.newBuilder()
                        .setAmendJob(change.setTenant(owner.getTenant()).setJob(job)));
    }

    private void ask(String what, String job, Envelope.Builder command) {
        world.events().note("change " + what + " " + job);
        world.client()
                .ask(command, done -> world.events().count(done.hasRejected() ? "job-change-refused" : "job-" + what));
    }
}
