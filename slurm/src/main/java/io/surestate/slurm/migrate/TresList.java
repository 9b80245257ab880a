package io.surestate.slurm.migrate;

import io.surestate.api.v1.JobSize;
import io.surestate.api.v1.NodeSpec;
import io.surestate.api.v1.NumaNode;
import io.surestate.api.v1.Quota;
import io.surestate.command.input.Values;
import io.surestate.manifest.TresAmount;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.ToDoubleBiFunction;

/**
 * Holds a limit on Slurm's trackable resources, such as {@code cpu=64,mem=1.5T,gres/gpu=8,node=2}.
 *
 * @param nodes is 0 if their number is not limited
 */
record TresList(Quota amounts, int nodes) {

    /** A limit of 0 becomes the least amount, since 0 would mean none. */
    static TresList take(Entry entry, String... keys) {
        return take(entry, (name, amount) -> amount, keys);
    }

    /** Takes percentages of this hardware. One of a resource that the hardware does not show is reported and left out. */
    static TresList takeRelative(Entry entry, List<NodeSpec> hardware, String... keys) {
        return take(
                entry,
                (name, amount) -> {
                    long total = hardware.stream()
                            .mapToLong(node -> amountOn(node, name))
                            .sum();
                    // Slurm shows a percentage of memory as so many mebibytes.
                    double percent = name.equals("mem") ? amount / Values.MEBIBYTE : amount;
                    if (total == 0) {
                        entry.report(
                                keys[0],
                                name + "=" + Math.round(percent) + "%",
                                "The limit is left out, since the NodeName lines do not tell the total. Set the amount in the class.");
                    }
                    return total == 0 ? -1 : Math.floor(total * percent / 100);
                },
                keys);
    }

    private static long amountOn(NodeSpec node, String name) {
        return switch (name) {
            case "cpu" ->
                node.getNumaList().stream().mapToInt(NumaNode::getCoreIdsCount).sum();
            case "mem" -> node.getMemoryBytes();
            case "gres/gpu" -> node.getDevicesCount();
            case "node" -> 1;
            default -> 0;
        };
    }

    private static TresList take(Entry entry, ToDoubleBiFunction<String, Double> absolute, String... keys) {
        Quota.Builder amounts = Quota.newBuilder();
        int nodes = 0;
        for (String text : Values.list(entry.take(keys).orElse(""))) {
            String[] item = text.split("=", 2);
            String name = item[0].toLowerCase(Locale.ROOT);
            double amount = (item.length == 2 && !name.isEmpty()
                            ? TresAmount.limit(name, item[1])
                            : OptionalDouble.empty())
                    .orElseThrow(() ->
                            Values.bad(entry.field(keys[0]), text, "an amount such as cpu=64, mem=500G or gres/gpu=8"));
            amount = amount < 0 ? amount : absolute.applyAsDouble(name, amount);
            if (amount < 0) {
                continue;
            }
            if (amount == 0 && name.equals("node")) {
                entry.report(keys[0], text, "It cannot be 0, and becomes 1.");
            }
            switch (name) {
                case "cpu" -> amounts.setCpuMillicores(Math.max(1, (long) (amount * 1_000)));
                case "mem" -> amounts.setMemoryBytes(Math.max(1, (long) amount));
                case "gres/gpu" -> amounts.addDevicesBuilder().setName("gpu").setAmount((long) amount);
                case "node" -> nodes = Math.max(1, (int) amount);
                default ->
                    entry.report(
                            keys[0],
                            text,
                            name.startsWith("gres/gpu:")
                                    ? "Give the model a class with ssctl units set, and limit that under devices."
                                    : "Only cpu, mem, node and gres/gpu can be limited. A submit hook can refuse jobs that ask for too much.");
            }
        }
        return new TresList(amounts.build(), nodes);
    }

    boolean isEmpty() {
        return nodes == 0 && amounts.getSerializedSize() == 0;
    }

    JobSize asJobSize() {
        return JobSize.newBuilder().setAmounts(amounts).setNodes(nodes).build();
    }
}
