package io.surestate.scheduler.losses;

import io.surestate.api.v1.Loss;
import io.surestate.api.v1.LossCause;
import io.surestate.api.v1.LossShare;
import io.surestate.api.v1.LossStatement;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** Sums device time by cause, and within each by job and by node. Amounts are milli-devices times milliseconds. Not thread-safe. */
public final class LossTally implements LossSink {
    private static final double PER_DEVICE_HOUR = 1_000 * 3_600_000.0;

    private final Map<LossCause, Sums> byCause = new EnumMap<>(LossCause.class);
    private final String tenant;

    private static final class Sums {
        private long total;
        private final Map<Owner, Long> jobs = new LinkedHashMap<>();
        private final Map<String, Long> nodes = new LinkedHashMap<>();
    }

    public LossTally() {
        this("");
    }

    /** Counts what the tenant held, or all capacity if no tenant is given. */
    public LossTally(String tenant) {
        this.tenant = tenant;
        EnumSet.range(LossCause.LOSS_CAUSE_WORK, LossCause.LOSS_CAUSE_FRAGMENTATION)
                .forEach(cause -> byCause.put(cause, new Sums()));
    }

    private Sums of(LossCause cause) {
        return Objects.requireNonNull(byCause.get(cause));
    }

    @Override
    public void held(long atMillis, LossCause cause, String node, Owner owner, long amount) {
        if (tenant.isEmpty() || tenant.equals(owner.tenant())) {
            add(cause, node, amount);
            attribute(cause, owner, amount);
        }
    }

    @Override
    public void free(long atMillis, LossCause cause, String node, long amount) {
        if (tenant.isEmpty()) {
            add(cause, node, amount);
        }
    }

    @Override
    public void waited(long atMillis, LossCause cause, Owner job, long amount) {
        if (tenant.isEmpty()) {
            attribute(cause, job, amount);
        }
    }

    /** Adds an amount to a cause, and to a node unless that is empty. */
    public void add(LossCause cause, String node, long amount) {
        of(cause).total += amount;
        attribute(cause, node, amount);
    }

    /** Attributes a part of what was added to a node. */
    public void attribute(LossCause cause, String node, long amount) {
        if (amount != 0 && !node.isEmpty()) {
            of(cause).nodes.merge(node, amount, Long::sum);
        }
    }

    /** Attributes a part of what was added to a job. */
    public void attribute(LossCause cause, Owner job, long amount) {
        if (amount != 0) {
            of(cause).jobs.merge(job, amount, Long::sum);
        }
    }

    /** Lists up to {@code limit} jobs and nodes for each cause. */
    public LossStatement.Builder statement(long startMillis, long endMillis, int limit) {
        LossStatement.Builder statement =
                LossStatement.newBuilder().setStartMillis(startMillis).setEndMillis(endMillis);
        byCause.forEach((cause, sums) -> {
            if (cause != LossCause.LOSS_CAUSE_FRAGMENTATION) {
                statement.addCauses(loss(cause, sums, limit));
            } else if (sums.total > 0) {
                statement.setFragmentation(loss(cause, sums, limit));
            }
        });
        return statement.setCapacityDeviceHours(statement.getCausesList().stream()
                .mapToDouble(Loss::getDeviceHours)
                .sum());
    }

    private static Loss.Builder loss(LossCause cause, Sums sums, int limit) {
        return Loss.newBuilder()
                .setCause(cause)
                .setDeviceHours(sums.total / PER_DEVICE_HOUR)
                .addAllJobs(largest(
                        sums.jobs,
                        limit,
                        job -> LossShare.newBuilder()
                                .setName(job.name())
                                .setTenant(job.tenant())
                                .setUid(job.uid())))
                .addAllNodes(largest(
                        sums.nodes, limit, node -> LossShare.newBuilder().setName(node)));
    }

    private static <K> List<LossShare> largest(Map<K, Long> amounts, int limit, Function<K, LossShare.Builder> named) {
        return amounts.entrySet().stream()
                .filter(entry -> entry.getValue() > 0)
                .map(entry -> named.apply(entry.getKey())
                        .setDeviceHours(entry.getValue() / PER_DEVICE_HOUR)
                        .build())
                .sorted(Comparator.comparingDouble(LossShare::getDeviceHours)
                        .reversed()
                        .thenComparing(LossShare::getName))
                .limit(limit)
                .toList();
    }
}
