import io.surestate.client.scheduler.Node;
import io.surestate.client.scheduler.PendingJob;
import io.surestate.client.scheduler.Round;
import io.surestate.client.scheduler.Scheduler;
import io.surestate.client.scheduler.Task;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Best fit: each task goes to the node on which it leaves the least CPU and GPUs free. */
public class BestFit {
    /** What is free, as a share of a node with 128 cores and 8 GPUs. */
    static double unused(Node node) {
        return node.cpuMilli() / 128_000.0 + node.deviceMilli() / 8_000.0;
    }

    static void schedule(Round round) {
        for (PendingJob job : round.jobs()) { // by priority, then by age
            if (job.needsBuiltin()) { // topology rules, licenses and the like
                round.placeBuiltin(job);
                continue;
            }
            // The minimum of an elastic job comes first.
            List<Task> tasks = job.tasks().stream().sorted(Comparator.comparing(Task::optional)).toList();
            for (Task task : tasks) {
                Optional<Node> best = round.nodesFor(task).stream().min(Comparator.comparingDouble(BestFit::unused));
                if (best.isPresent()) {
                    round.place(task, best.get());
                } else if (!task.optional()) {
                    round.leavePending(job, "no node has room");
                    break;
                }
            }
        }
    }

    public static void main(String[] args) {
        Scheduler.run("best-fit", BestFit::schedule);
    }
}
