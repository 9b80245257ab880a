package io.surestate.scheduler.gang;

/**
 * What it costs to put tasks on some nodes. Lower numbers are better, and earlier ones count more.
 *
 * @param penalty is the sum of the penalties of the tasks' nodes
 * @param bandwidth is the worst rank of their bandwidths, since a gang is as fast as its slowest node
 * @param idle counts the tasks on nodes that were idle
 */
record TaskCost(double penalty, int bandwidth, double idle) implements Comparable<TaskCost> {
    static final TaskCost NONE = new TaskCost(0, 0, 0);

    TaskCost plus(TaskCost other) {
        return new TaskCost(penalty + other.penalty, Math.max(bandwidth, other.bandwidth), idle + other.idle);
    }

    TaskCost times(long tasks) {
        return new TaskCost(penalty * (double) tasks, bandwidth, idle * (double) tasks);
    }

    TaskCost sharedBy(long tasks) {
        return new TaskCost(penalty / (double) tasks, bandwidth, idle / (double) tasks);
    }

    TaskCost ignoringIdle() {
        return new TaskCost(penalty, bandwidth, 0);
    }

    @Override
    public int compareTo(TaskCost other) {
        int order = Double.compare(penalty, other.penalty);
        order = order == 0 ? Integer.compare(bandwidth, other.bandwidth) : order;
        return order == 0 ? Double.compare(idle, other.idle) : order;
    }
}
