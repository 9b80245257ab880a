package io.surestate.testkit.sim;

import io.surestate.agent.fake.TaskScript;
import io.surestate.api.v1.DesiredTask;
import io.surestate.api.v1.EnvVar;

/** Tasks that run, fail and stop as their job's environment says. */
final class SimTaskScript implements TaskScript {
    static final String RUN_MILLIS = "RUN_MILLIS";
    /** Attempts up to this one fail. */
    static final String FAILING_ATTEMPTS = "FAILING_ATTEMPTS";

    /** Of the replicas of a service, those whose number this divides run until they are stopped. */
    static final String ENDLESS_ONE_IN = "ENDLESS_ONE_IN";

    private static final int ENDLESS_MILLIS = 80_000_000;
    private static final int STOP_MILLIS_MAX = 3_000;

    private final SimWorld world;

    SimTaskScript(SimWorld world) {
        this.world = world;
    }

    @Override
    public Run run(DesiredTask task) {
        boolean fails = task.getAllocation().getTask().getIndex() == 0
                && task.getAllocation().getTask().getAttempt() <= number(task, FAILING_ATTEMPTS);
        long oneIn = number(task, ENDLESS_ONE_IN);
        boolean endless = oneIn > 0 && Long.parseLong(task.getJobName().replaceAll("\\D", "")) % oneIn == 0;
        return new Run(
                endless ? ENDLESS_MILLIS : number(task, RUN_MILLIS),
                fails ? 1 : 0,
                world.random().nextInt(STOP_MILLIS_MAX));
    }

    static long number(DesiredTask task, String name) {
        return task.getGroup().getEnvList().stream()
                .filter(variable -> variable.getName().equals(name))
                .map(EnvVar::getValue)
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElse(0);
    }
}
