package io.surestate.cli.migrate;

import io.surestate.api.v1.JobSize;
import io.surestate.api.v1.Quota;
import io.surestate.cli.input.Values;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A limit on Slurm's trackable resources, such as {@code cpu=64,mem=1.5T,gres/gpu=8,node=2}.
 *
 * @param nodes 0 = not limited
 */
record TresList(Quota amounts, int nodes) {
    private static final Pattern ITEM = Pattern.compile("(?i)([^=]+)=(-1|[0-9]{1,12}(?:\\.[0-9]{1,6})?)([KMGTP]?)");
    private static final String UNITS = "KMGTP";

    /** A limit of 0 becomes the least amount, since 0 would mean none. */
    static TresList take(Entry entry, String... keys) {
        Quota.Builder amounts = Quota.newBuilder();
        int nodes = 0;
        for (String text : Values.list(entry.take(keys).orElse(""))) {
            Matcher item = ITEM.matcher(text);
            if (!item.matches()) {
                throw Values.bad(entry.field(keys[0]), text, "an amount such as cpu=64, mem=500G or gres/gpu=8");
            }
            String name = item.group(1).toLowerCase(Locale.ROOT);
            String unit = item.group(3).isEmpty() && name.equals("mem")
                    ? "M"
                    : item.group(3).toUpperCase(Locale.ROOT);
            double amount =
                    Double.parseDouble(item.group(2)) * Math.pow(1_024, unit.isEmpty() ? 0 : UNITS.indexOf(unit) + 1);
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
                                    : "Only cpu, mem, node and gres/gpu can be limited.");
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
