package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.Allocation;
import io.surestate.api.v1.Job;
import io.surestate.scheduler.cluster.claim.BackfillReservation;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Checks rule 5: the first part of a cluster fares the same whether or not anything happens in the second. Single use. */
final class IndependenceRule {
    private final Findings findings;
    private final Scenario scenario;
    private final Driver alone;
    private final List<Scenario.Event> played = new ArrayList<>();
    private boolean otherNodes;
    private boolean diverged;

    IndependenceRule(Findings findings, Scenario scenario) {
        this.findings = findings;
        this.scenario = scenario;
        this.alone = scenario.begin(new Narrator());
    }

    /** Follows an event of the run that has both parts. */
    void check(Scenario.Event event, Driver both) {
        if (diverged) {
            return;
        }
        played.add(event);
        play(event, alone, event.part() != 1);
        String differences = Standing.differences(outcome(both), outcome(alone));
        diverged = !differences.isEmpty();
        Map<String, List<String>> own = nodes(alone);
        nodes(both)
                .forEach((job, nodes) -> otherNodes |=
                        nodes.size() == own.getOrDefault(job, nodes).size()
                                && !nodes.equals(own.getOrDefault(job, nodes)));
        if (diverged && findings.excuses(Corner.PARTS_SHARE_RACK, otherNodes && partsShareRack())) {
            return;
        }
        findings.check(
                scenario.hasOneTenant()
                        ? Check.PARTS_OF_ONE_TENANT_ARE_INDEPENDENT
                        : Check.PARTS_WITH_OWN_TENANTS_ARE_INDEPENDENT,
                !diverged || isMatterOfTiming(),
                () -> describe(differences, both));

        if (!diverged
                && !otherNodes
                && !(holders(both).isEmpty() && holders(alone).isEmpty())) {
            findings.check(
                    Check.EACH_PART_HAS_ITS_RESERVATION,
                    holders(both).equals(holders(alone)) || isMatterOfTiming(),
                    () -> describe("nodes are reserved for " + holders(both) + " against " + holders(alone), both));
        }
    }

    private static void play(Scenario.Event event, Driver driver, boolean happens) {
        if (happens) {
            event.action().accept(driver);
        }
        driver.pause();
    }

    /** Repeats both runs with passes at the same times, and returns whether they then agree. */
    private boolean isMatterOfTiming() {
        List<Object> results = new ArrayList<>();
        for (boolean both : List.of(true, false)) {
            Driver driver = scenario.begin(Observer.NONE);
            driver.passEverySecond();
            played.forEach(event -> play(event, driver, both || event.part() != 1));
            results.add(List.of(outcome(driver), holders(driver)));
        }
        return findings.excuses(Corner.PARTS_SHARE_PASSES, results.get(0).equals(results.get(1)));
    }

    private boolean partsShareRack() {
        return !Collections.disjoint(
                racks(scenario.parts().get(0)), racks(scenario.parts().get(1)));
    }

    private static List<Integer> racks(Part part) {
        return part.hosts().stream().map(Host::rack).toList();
    }

    private String describe(String difference, Driver both) {
        return "beside the other part against alone, " + difference + "\n" + Descriptions.of(Model.of(both))
                + Descriptions.run("alone", alone);
    }

    private List<String> holders(Driver driver) {
        return driver.reservations().stream()
                .map(BackfillReservation::job)
                .filter(this::isOfFirstPart)
                .map(Job::getName)
                .sorted()
                .toList();
    }

    private boolean isOfFirstPart(Job job) {
        return job.getName().startsWith(scenario.parts().get(0).prefix());
    }

    private Map<String, Standing> outcome(Driver driver) {
        return Standing.of(driver, this::isOfFirstPart);
    }

    private Map<String, List<String>> nodes(Driver driver) {
        Map<String, List<String>> nodes = new TreeMap<>();
        driver.state().jobs().stream()
                .filter(entry -> isOfFirstPart(entry.job()))
                .forEach(entry -> nodes.put(
                        entry.job().getName(),
                        History.allocations(driver.state(), entry).stream()
                                .map(Allocation::getNode)
                                .toList()));
        return nodes;
    }
}
