package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Countable;
import io.surestate.api.v1.Quota;
import java.util.stream.IntStream;

/** A guarantee, a maximum or the limit of a class. A resource that it does not name has a negative amount. */
record Bounds(Amounts amounts) {
    static Bounds of(Quota quota) {
        int cores = quota.getCpuMillicores() == 0 ? -1 : (int) (quota.getCpuMillicores() / 1_000);
        return new Bounds(new Amounts(cores, devices(quota, "gpu"), devices(quota, "a"), devices(quota, "b")));
    }

    private static int devices(Quota quota, String name) {
        for (Countable devices : quota.getDevicesList()) {
            if (devices.getName().equals(name)) {
                return (int) devices.getAmount();
            }
        }
        return -1;
    }

    /** Returns whether the resources that are taken stay within the bounds, on top of those that are used. */
    boolean allow(Amounts used, Amounts taken) {
        for (int resource = 0; resource < Amounts.RESOURCES; resource++) {
            int bound = amounts.get(resource);
            if (bound >= 0 && taken.get(resource) > 0 && used.get(resource) + taken.get(resource) > bound) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether what is used reaches the bound of one of a job's resources. */
    boolean areReached(Amounts used, Amounts job) {
        return IntStream.range(0, Amounts.RESOURCES)
                .anyMatch(resource -> amounts.get(resource) >= 0
                        && job.get(resource) > 0
                        && used.get(resource) >= amounts.get(resource));
    }

    /** Returns whether a guarantee names all devices of a job, or the cores of one that has none. */
    boolean name(Amounts job) {
        if (job.gpus() == 0) {
            return amounts.cores() >= 0;
        }
        return amounts.gpus() >= 0
                || ((job.onA() == 0 || amounts.onA() >= 0) && (job.onB() == 0 || amounts.onB() >= 0));
    }
}
