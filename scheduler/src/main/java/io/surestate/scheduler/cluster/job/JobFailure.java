package io.surestate.scheduler.cluster.job;

import io.surestate.api.v1.Job;
import java.util.function.Supplier;

/** An unexpected error that the scheduler had while it worked on one job. */
public final class JobFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String uid;

    private JobFailure(String uid, Throwable cause) {
        super("scheduling job " + uid + " failed", cause);
        this.uid = uid;
    }

    /** Does work for a job, and names that job in any error that a defect can cause. */
    public static <T> T attribute(Job job, Supplier<T> work) {
        try {
            return work.get();
        } catch (JobFailure attributed) {
            throw attributed;
        } catch (RuntimeException | StackOverflowError | AssertionError defect) {
            throw new JobFailure(job.getUid(), defect);
        }
    }

    /** Works like {@link #attribute}, for work without a result. */
    public static void run(Job job, Runnable work) {
        attribute(job, () -> {
            work.run();
            return true;
        });
    }

    public String uid() {
        return uid;
    }
}
