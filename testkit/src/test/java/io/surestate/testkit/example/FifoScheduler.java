package io.surestate.testkit.example;

import io.surestate.client.scheduler.Node;
import io.surestate.client.scheduler.PendingJob;
import io.surestate.client.scheduler.Scheduler;
import io.surestate.client.scheduler.Task;
import java.util.Optional;

/** Starts jobs strictly in order, like {@code fifo_scheduler.py}. It fails at a job named poison, unless IMMUNE is set. */
public final class FifoScheduler {
    private FifoScheduler() {}

    public static void main(String[] args) {
        Scheduler.run("fifo", round -> {
            System.out.println("what a scheduler prints disturbs nothing");
            for (PendingJob job : round.jobs()) {
                if (job.name().equals("poison") && System.getenv("IMMUNE") == null) {
                    throw new ArithmeticException(job.name());
                }
                for (Task task : job.tasks()) {
                    Optional<Node> node =
                            round.nodes().stream().filter(one -> one.fits(task)).findFirst();
                    if (node.isEmpty()) {
                        round.leavePending(job, "first\nin line");
                        return;
                    }
                    round.place(task, node.get());
                }
            }
        });
    }
}
