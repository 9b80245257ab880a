package io.surestate.cli.nodetest;

import io.surestate.api.Words;
import io.surestate.api.v1.Job;
import io.surestate.command.output.Resource;
import io.surestate.command.output.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The test of one node.
 *
 * @param job the name of its probe; empty = none was submitted
 * @param baseline is what the number of its devices was compared with
 */
record NodeResult(String node, String job, List<Comparison> comparisons, Baseline baseline) {
    static NodeResult of(TestedNode node, Job job, ProbeOutput output) {
        List<Comparison> all = new ArrayList<>(DeviceChecks.of(node, output));
        all.addAll(RdmaChecks.of(node, output, job.getSpec().getNetwork().getIsolate()));
        all.addAll(MemoryChecks.of(
                node, output, job.getSpec().getGroups(0).getResources().getMemoryBytes()));
        all.addAll(LinkChecks.of(node, output));
        all.addAll(HostChecks.of(output));
        return new NodeResult(node.name(), job.getName(), all, Baseline.NOTHING);
    }

    static NodeResult notRun(TestedNode node, String job, String remedy) {
        List<Comparison> all = new ArrayList<>(List.of(new Comparison("job", "", "nothing", List.of(remedy))));
        if (!node.faults().isEmpty()) {
            all.add(new Comparison("devices", DeviceChecks.describe(node.offered()), "not tested", node.faults()));
        }
        all.addAll(LinkChecks.missing(node));
        return new NodeResult(node.name(), job, all, Baseline.NOTHING);
    }

    NodeResult with(DeviceInventory.Finding inventory) {
        return new NodeResult(
                node,
                job,
                Stream.concat(comparisons.stream(), inventory.comparisons().stream())
                        .toList(),
                inventory.baseline());
    }

    boolean passed() {
        return comparisons.stream().allMatch(Comparison::passed);
    }

    /** A table of all comparisons, then the remedies, then a summary. */
    static String text(List<NodeResult> results) {
        Table table = new Table("NODE", "CHECK", "NODE OFFERS", "TASK CAN USE", "RESULT");
        StringBuilder remedies = new StringBuilder();
        for (NodeResult result : results) {
            for (Comparison line : result.comparisons) {
                table.row(result.node, line.check(), line.offered(), line.usable(), line.result());
                line.remedies()
                        .forEach(remedy -> remedies.append(result.node + ", " + line.check() + ": " + remedy + "\n"));
            }
        }
        String alone = results.stream()
                .filter(result -> result.baseline == Baseline.NOTHING && result.passed())
                .map(NodeResult::node)
                .collect(Collectors.joining(","));
        if (!alone.isEmpty()) {
            remedies.append(
                    alone + ": There was nothing to compare the number of devices with. Give --expect-devices.\n");
        }
        long passed = results.stream().filter(NodeResult::passed).count();
        return table + (remedies.isEmpty() ? "" : "\n" + remedies) + "\n" + passed + " of "
                + Words.counted(results.size(), "node") + " passed\n";
    }

    Resource resource() {
        return new Resource(node, (writer, json) -> {
            json.writeStringField("node", node);
            json.writeStringField("job", job);
            json.writeBooleanField("passed", passed());
            json.writeStringField("comparedWith", baseline.name());
            json.writeArrayFieldStart("checks");
            for (Comparison line : comparisons) {
                json.writeStartObject();
                json.writeStringField("check", line.check());
                json.writeStringField("offered", line.offered());
                json.writeStringField("usable", line.usable());
                json.writeBooleanField("passed", line.passed());
                json.writeFieldName("remedies");
                json.writeArray(
                        line.remedies().toArray(String[]::new),
                        0,
                        line.remedies().size());
                json.writeEndObject();
            }
            json.writeEndArray();
        });
    }
}
