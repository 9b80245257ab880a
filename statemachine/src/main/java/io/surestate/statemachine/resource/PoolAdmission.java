package io.surestate.statemachine.resource;

import static io.surestate.statemachine.resource.ResourceKind.require;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.Names;
import io.surestate.api.NodePools;
import io.surestate.api.Ranges;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.BudgetLimits;
import io.surestate.api.limits.JobLimits;
import io.surestate.api.limits.NodeLimits;
import io.surestate.api.limits.PoolLimits;
import io.surestate.api.v1.Domain;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.NodePool;
import io.surestate.api.v1.NodePoolOrBuilder;
import io.surestate.api.v1.NodePower;
import io.surestate.api.v1.NodeTemplate;
import java.util.Set;
import java.util.TreeSet;

/** Validates a node pool and fills in its defaults. Pure. */
final class PoolAdmission {
    private PoolAdmission() {}

    static NodePool admit(NodePool pool) {
        require(Names.labelProblem("name", pool.getName()));
        if (pool.getName().equals("all")) {
            throw invalid("name", "all", "another; this is Slurm's partition of all nodes");
        }
        names(pool);
        NodePool.Builder admitted =
                pool.toBuilder().clearStatus().clearRevision().setUnknownFields(UnknownFieldSet.getDefaultInstance());
        if (!NodePools.isElastic(pool)) {
            // Its other keys stay as they are, so that a provider can be removed for a while.
            require(Ranges.problem("maximum", pool.getMaximum(), 0, PoolLimits.NODES_PER_POOL_MAX));
            int named = pool.getNodesCount() > 0 ? pool.getNodesCount() : PoolLimits.NODES_PER_POOL_MAX;
            floors(pool, pool.hasMaximum() ? pool.getMaximum() : named);
        } else {
            require(Names.subdomainProblem("provider", pool.getProvider()));
            scaling(admitted);
        }
        if (!pool.getPrice().matches("([0-9]{1,9}(\\.[0-9]{1,6})?)?")) {
            throw invalid("price", pool.getPrice(), "a number such as 2.50, with at most 6 decimals");
        }
        if (pool.hasTemplate()) {
            template(pool.getTemplate());
            admitted.getTemplateBuilder().setUnknownFields(UnknownFieldSet.getDefaultInstance());
        }
        return admitted.build();
    }

    private static void names(NodePool pool) {
        String prefix = pool.getNodePrefix();
        if (prefix.isEmpty() == (pool.getNodesCount() == 0)) {
            throw new InvalidResourceException("nodes, nodePrefix: both or neither (expected: one of them)");
        }
        require(Ranges.problem("nodes", pool.getNodesCount(), 0, PoolLimits.NODES_PER_POOL_MAX));
        Set<String> seen = new TreeSet<>();
        for (String node : pool.getNodesList()) {
            require(Names.subdomainProblem("nodes", node));
            if (!seen.add(node)) {
                throw invalid("nodes", node, "each name once");
            }
        }
        if (!prefix.matches("([a-z]([a-z0-9-]{0,51}[a-z-])?)?")) {
            throw invalid("nodePrefix", prefix, "at most 53 of a-z, 0-9 and -, first a letter and last no digit");
        }
        require(Ranges.problem(
                "nodeDigits", pool.getNodeDigits(), 0, prefix.isEmpty() ? 0 : PoolLimits.NODE_DIGITS_MAX));
    }

    private static void scaling(NodePool.Builder pool) {
        boolean listed = pool.getNodesCount() > 0;
        if (!pool.hasMaximum() && !listed) {
            throw new InvalidResourceException("maximum: absent (expected: how many nodes the provider may start)");
        }
        int maximum = pool.hasMaximum() ? pool.getMaximum() : pool.getNodesCount();
        require(Ranges.problem("maximum", maximum, 0, listed ? pool.getNodesCount() : PoolLimits.NODES_PER_POOL_MAX));
        floors(pool, maximum);
        pool.setMaximum(maximum)
                .setIdleTimeMillis(time("idleTime", pool.getIdleTimeMillis(), PoolLimits.IDLE_TIME_MILLIS_DEFAULT))
                .setBootTimeoutMillis(
                        time("bootTimeout", pool.getBootTimeoutMillis(), PoolLimits.BOOT_TIMEOUT_MILLIS_DEFAULT))
                .setBackoffMillis(time("backoff", pool.getBackoffMillis(), PoolLimits.BACKOFF_MILLIS_DEFAULT));
    }

    private static void floors(NodePoolOrBuilder pool, int maximum) {
        require(Ranges.problem("minimum", pool.getMinimum(), 0, maximum));
        require(Ranges.problem("warmReserve", pool.getWarmReserve(), 0, maximum));
    }

    private static long time(String field, long given, long otherwise) {
        long millis = given == 0 ? otherwise : given;
        require(Ranges.durationProblem(field, millis, PoolLimits.TIME_MILLIS_MIN, PoolLimits.TIME_MILLIS_MAX));
        return millis;
    }

    private static void template(NodeTemplate template) {
        require(Ranges.problem("template.cores", template.getCores(), 1, NodeLimits.CORES_PER_NODE_MAX));
        require(Ranges.problem("template.memory (bytes)", template.getMemoryBytes(), 1, JobLimits.MEMORY_BYTES_MAX));
        require(Ranges.problem("template.gpus", template.getGpus(), 0, NodeLimits.DEVICES_PER_NODE_MAX));
        require(Ranges.problem(
                "template.gpuMemory (bytes)", template.getGpuMemoryBytes(), 0, JobLimits.MEMORY_BYTES_MAX));
        text("template.gpuModel", template.getGpuModel(), 0);
        require(Ranges.problem("template.labels", template.getLabelsCount(), 0, PoolLimits.TEMPLATE_LABELS_MAX));
        for (Label label : template.getLabelsList()) {
            text("template.labels", label.getKey(), 1);
            text("template.labels", label.getValue(), 0);
        }
        require(Ranges.problem("template.domains", template.getDomainsCount(), 0, BudgetLimits.DOMAINS_MAX));
        Set<String> levels = new TreeSet<>();
        for (Domain domain : template.getDomainsList()) {
            require(Names.labelProblem("template.domains.level", domain.getLevel()));
            text("template.domains.name", domain.getName(), 1);
            if (!levels.add(domain.getLevel())) {
                throw invalid("template.domains.level", domain.getLevel(), "each level once");
            }
        }
        NodePower power = template.getPower();
        long max = BudgetLimits.PART_WATTS_MAX;
        require(Ranges.problem("template.power.base (watts)", power.getBaseWatts(), template.hasPower() ? 1 : 0, max));
        require(Ranges.problem("template.power.cpuMax (watts)", power.getCpuMaxWatts(), 0, max));
        if (power.getCpuMinWatts() > 0 && power.getCpuMaxWatts() == 0) {
            throw new InvalidResourceException("template.power.cpuMax: absent (expected: with cpuMin)");
        }
        if (template.getGpuMinWatts() > 0 && template.getGpuMaxWatts() == 0) {
            throw new InvalidResourceException("template.gpuMaxPower: absent (expected: with gpuMinPower)");
        }
        require(Ranges.problem("template.power.cpuMin (watts)", power.getCpuMinWatts(), 0, power.getCpuMaxWatts()));
        require(Ranges.problem("template.gpuMaxPower (watts)", template.getGpuMaxWatts(), 0, max));
        require(Ranges.problem(
                "template.gpuMinPower (watts)", template.getGpuMinWatts(), 0, template.getGpuMaxWatts()));
    }

    private static void text(String field, String value, int charsMin) {
        require(Ranges.problem(field + " (characters)", value.length(), charsMin, ApiLimits.NAME_CHARS_MAX));
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw invalid(field, value, "printable characters");
        }
    }

    private static InvalidResourceException invalid(String field, String value, String expected) {
        return new InvalidResourceException(Names.message(field, value, expected));
    }
}
