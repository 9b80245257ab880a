package io.surestate.cli.queue;

import io.surestate.api.Names;
import io.surestate.api.Quotas;
import io.surestate.api.v1.Countable;
import io.surestate.api.v1.Quota;
import io.surestate.command.CliException;
import io.surestate.manifest.Quantity;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads and writes quotas as {@code gpu=64,cpu=512,memory=4Ti}. */
final class QuotaText {
    private QuotaText() {}

    /** {@code none} is the empty quota. */
    static Quota parse(String option, String text) {
        Quota.Builder quota = Quota.newBuilder();
        if (text.strip().equalsIgnoreCase("none")) {
            return quota.build();
        }
        Set<String> seen = new HashSet<>();
        for (String part : text.split("[,;]", -1)) {
            String[] pair = part.split("[=:]", -1);
            String resource = resource(pair[0].strip().toLowerCase(Locale.ROOT));
            if (pair.length != 2 || resource.isEmpty() || !seen.add(resource)) {
                throw CliException.usage(
                        Names.message(option, text, "each resource once, as in gpu=64,cpu=512,memory=4Ti, or none"));
            }
            try {
                add(quota, option + " " + resource, resource, pair[1].strip());
            } catch (IllegalArgumentException bad) {
                throw CliException.usage(String.valueOf(bad.getMessage()));
            }
        }
        return quota.build();
    }

    private static String resource(String typed) {
        return switch (typed) {
            case "cpus", "cores" -> Quotas.CPU;
            case "mem" -> Quotas.MEMORY;
            case "gpus" -> "gpu";
            default -> typed;
        };
    }

    private static void add(Quota.Builder quota, String field, String resource, String amount) {
        if (Quotas.isDevice(resource)) {
            long devices = Quantity.wholeNumber(amount)
                    .filter(count -> count >= 0)
                    .orElseThrow(() -> new IllegalArgumentException(
                            Names.message(field, amount, "a whole number of devices, 0 or more")));
            quota.addDevices(Countable.newBuilder().setName(resource).setAmount(devices));
            return;
        }
        long value = resource.equals(Quotas.CPU)
                ? Quantity.cpuMillicores(field, amount)
                : Quantity.memoryBytes(field, amount);
        if (value == 0) {
            throw new IllegalArgumentException(Names.message(field, amount, "more than 0; leave it out for no quota"));
        }
        if (resource.equals(Quotas.CPU)) {
            quota.setCpuMillicores(value);
        } else {
            quota.setMemoryBytes(value);
        }
    }

    static String format(Quota quota) {
        return Quotas.amounts(quota).entrySet().stream()
                .map(amount -> amount.getKey() + "=" + Quotas.format(amount.getKey(), amount.getValue()))
                .collect(Collectors.joining(","));
    }
}
