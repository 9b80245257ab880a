package io.surestate.scheduler.cluster.rules;

import com.google.protobuf.TextFormat;
import io.surestate.scheduler.cluster.TestCluster;
import java.util.Arrays;

/** Checks that a queue whose memory is off makes the same plans at the same times. */
final class MemoryRule {
    private MemoryRule() {}

    /** @param remembering has played all events of the scenario */
    static void check(Findings findings, Scenario scenario, Driver remembering) {
        Driver forgetting = scenario.begin(Observer.NONE);
        forgetting.switchMemoryOff();
        play(scenario, forgetting);
        findings.check(Check.MEMORY_CHANGES_NO_PLAN, remembering.plans.equals(forgetting.plans), () -> {
            Driver narrated = scenario.begin(new Narrator());
            narrated.switchMemoryOff();
            play(scenario, narrated);
            int first = Arrays.mismatch(remembering.plans.toArray(), forgetting.plans.toArray());
            return "with the memory: " + describe(remembering, first) + "\nwithout it: " + describe(forgetting, first)
                    + "\n" + Descriptions.of(Model.of(remembering)) + Descriptions.run("without the memory", narrated);
        });
    }

    private static void play(Scenario scenario, Driver driver) {
        for (Scenario.Event event : scenario.events()) {
            event.action().accept(driver);
            driver.pause();
        }
    }

    private static String describe(Driver driver, int plan) {
        return driver.plans.stream()
                .skip(plan)
                .findFirst()
                .map(timed -> "at " + (timed.getKey() - TestCluster.START) + " ms "
                        + TextFormat.printer().emittingSingleLine(true).printToString(timed.getValue()))
                .orElse("no further plan");
    }
}
