package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Resources;
import io.surestate.api.v1.TaskGroup;

/** Counts whole cores and GPUs, and how many of those GPUs are of each of the two models. */
record Amounts(int cores, int gpus, int onA, int onB) {
    static final Amounts ZERO = new Amounts(0, 0, 0, 0);
    static final int RESOURCES = 4;

    /** Returns what a task takes on a node with this model. With no model, its GPUs count for neither. */
    static Amounts of(int cores, int gpus, String model) {
        return new Amounts(cores, gpus, model.equals("a") ? gpus : 0, model.equals("b") ? gpus : 0);
    }

    /** Returns what a task of the group takes wherever it runs. */
    static Amounts of(TaskGroup group) {
        Resources resources = group.getResources();
        int cores = (int) (resources.getCpuMillicores() / 1_000);
        return resources.getDevicesCount() == 0
                ? of(cores, 0, "")
                : of(
                        cores,
                        resources.getDevices(0).getCount(),
                        resources.getDevices(0).getModel());
    }

    int get(int resource) {
        return switch (resource) {
            case 0 -> cores;
            case 1 -> gpus;
            case 2 -> onA;
            default -> onB;
        };
    }

    Amounts plus(Amounts other) {
        return new Amounts(cores + other.cores, gpus + other.gpus, onA + other.onA, onB + other.onB);
    }

    /** Counts the GPUs whose model is open for both models. */
    Amounts atMost() {
        return new Amounts(cores, gpus, gpus - onB, gpus - onA);
    }

    /** Returns the size in cores, of which one GPU is worth 16. */
    int size() {
        return Math.max(cores, 16 * gpus);
    }
}
