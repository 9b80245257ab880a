package io.surestate.scheduler.cluster.rules;

import io.surestate.api.v1.QueueSettings;
import io.surestate.api.v1.TenantUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Generates the nodes and parts of a cluster. */
record ScenarioGenerator(Dice dice, ExtraGenerator extras, Defect defect) {
    Scenario generate() {
        boolean split = dice.percent(30);
        boolean byModel = split && dice.percent(35);
        boolean byPool = split && !byModel && dice.percent(30);
        boolean oneTenant = split && dice.percent(35);
        boolean partitioned = (split && !byModel && !byPool) || dice.percent(30);
        Theme theme = dice.of(List.of(Theme.values()));
        int least = theme == Theme.BROKEN_SLICES ? 6 : split ? 4 : 3;
        List<Host> hosts = hosts(dice.between(least, 8), split, byModel, byPool);
        List<Part> parts = new ArrayList<>();
        for (int number = 0; number < (split ? 2 : 1); number++) {
            List<Host> own =
                    hosts.stream().filter(host -> host.part() == parts.size()).toList();
            PolicyGenerator policy = new PolicyGenerator(dice, theme, number == 0 ? "j" : "k", own);
            parts.add(part(policy, byModel, oneTenant, partitioned));
        }
        List<EventGenerator> generators = IntStream.range(0, parts.size())
                .mapToObj(number -> new EventGenerator(dice, extras, theme, parts.get(number), number, oneTenant))
                .toList();
        List<Scenario.Event> events = new ArrayList<>();
        int count = dice.between(8, 30) + (split ? 8 : 0);
        while (events.size() < count) {
            events.add(dice.of(generators).next());
        }
        extras.addMaintenances(parts, events);
        Driver.Mode mode = new Driver.Mode(
                dice.percent(30),
                dice.percent(4) || extras.has(Extra.SERVERS_PACKING),
                extras.has(Extra.LOCAL_CHECKPOINTS),
                defect);
        return new Scenario(hosts, parts, settings(), mode, events, generators.get(0).jobs);
    }

    private QueueSettings settings() {
        return dice.percent(15)
                ? QueueSettings.newBuilder()
                        .setMinRunMillis(dice.of(5, 60, 600) * 1_000L)
                        .build()
                : QueueSettings.getDefaultInstance();
    }

    private List<Host> hosts(int count, boolean split, boolean byModel, boolean byPool) {
        int firstOfSecondPart = split ? dice.between(2, count - 2) : count;
        int rackSize = dice.of(2, 2, 3, 4, 8);
        int ofModelB = dice.rate(25);
        int small = dice.rate(15);
        List<Host> hosts = new ArrayList<>();
        for (int number = 0; number < count; number++) {
            int part = number < firstOfSecondPart ? 0 : 1;
            boolean isB = byModel ? part == 1 : dice.percent(ofModelB);
            hosts.add(new Host(
                    number,
                    number / rackSize,
                    isB ? "b" : "a",
                    dice.percent(small) ? 2 : 4,
                    part,
                    byPool ? "p" + part : "",
                    extras.equipment(split
                            && firstOfSecondPart % rackSize != 0
                            && number / rackSize == firstOfSecondPart / rackSize)));
        }
        return hosts;
    }

    private Part part(PolicyGenerator policy, boolean byModel, boolean oneTenant, boolean partitioned) {
        String prefix = policy.prefix();
        List<Host> hosts = policy.hosts();
        List<TenantUpdate> tenants;
        List<String> submitters = new ArrayList<>();
        if (oneTenant) {
            TenantUpdate.Builder lab =
                    TenantUpdate.newBuilder().setName("lab").setPreemptLowerPriority(dice.percent(50));
            tenants = hosts.get(0).part() == 0 ? List.of(lab.build()) : List.of();
            submitters.add("lab");
        } else {
            tenants = policy.tenants();
            tenants.forEach(tenant -> submitters.add(tenant.getName()));
            if (dice.percent(60)) {
                submitters.add(prefix + "guest");
            }
        }
        return new Part(
                prefix,
                hosts,
                byModel ? hosts.get(0).model() : "",
                tenants,
                submitters,
                policy.classes(partitioned, !oneTenant));
    }
}
