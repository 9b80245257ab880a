import io.surestate.client.scheduler.Scheduler;

/** Runs the manual's first scheduler, and prints the number of jobs and the seconds of each round. */
public class TimedBestFit {
    public static void main(String[] args) {
        Scheduler.run("best-fit", round -> {
            long began = System.nanoTime();
            BestFit.schedule(round);
            System.out.println("round " + round.jobs().size() + " " + (System.nanoTime() - began) / 1e9);
        });
    }
}
