package io.surestate.statemachine.resource;

import static io.surestate.statemachine.resource.ResourceKind.require;

import com.google.protobuf.UnknownFieldSet;
import io.surestate.api.GroupSize;
import io.surestate.api.MetricSelector;
import io.surestate.api.Names;
import io.surestate.api.Ranges;
import io.surestate.api.limits.ServiceLimits;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.NetworkMode;
import io.surestate.api.v1.ReadinessProbe;
import io.surestate.api.v1.RolloutPolicy;
import io.surestate.api.v1.ScalingPolicy;
import io.surestate.api.v1.Service;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Validates a service and fills in its defaults. The server checks the rest of the template, as it checks any job. Pure. */
final class ServiceAdmission {
    /** What a URL may have after its authority, without a fragment. */
    private static final Pattern PATH = Pattern.compile("/(?:[A-Za-z0-9._~!$&'()*+,;=:@/?-]|%[0-9A-Fa-f]{2})*+");

    private ServiceAdmission() {}

    static Service admit(Service service) {
        require(Names.labelProblem("name", service.getName()));
        require(Names.subdomainProblem("tenant", service.getTenant()));
        JobSpec template = service.getTemplate();
        template(template);
        Service.Builder admitted = service.toBuilder()
                .clearPrincipal()
                .clearLogin()
                .clearStatus()
                .clearRevision()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .setReadiness(readiness(service.getReadiness(), template))
                .setRollout(rollout(service.getRollout()));
        port("port", service.getPort(), template);
        if (service.getPort().isEmpty()) {
            admitted.setPort(template.getPorts(0));
        }
        if (!service.hasStopDelayMillis()) {
            admitted.setStopDelayMillis(ServiceLimits.STOP_DELAY_MILLIS_DEFAULT);
        }
        require(Ranges.durationProblem(
                "stopDelay", admitted.getStopDelayMillis(), 0, ServiceLimits.STOP_DELAY_MILLIS_MAX));
        size(admitted);
        return admitted.build();
    }

    private static void template(JobSpec template) {
        if (template.getGroupsCount() == 0) {
            throw new InvalidResourceException("template: no command (expected: the job that each replica runs)");
        }
        require(Ranges.problem("template (bytes)", template.getSerializedSize(), 1, ServiceLimits.TEMPLATE_BYTES_MAX));
        if (template.getPortsCount() == 0) {
            throw new InvalidResourceException(
                    "template.ports: none (expected: the name of a port that takes requests, such as [http])");
        }
        unsupported("noRequeue", template.getNoRequeue(), "a service replaces its replicas");
        unsupported("array", template.hasArray(), "replicas sets the number of copies");
        unsupported("dependencies", template.hasDependencies(), "a replica starts whenever it is needed");
        unsupported("maxChildren", template.getMaxChildren() != 0, "only a job has children");
        unsupported("held", template.getHeld(), "scale to 0 replicas instead");
        unsupported("notBefore", template.getNotBeforeMillis() != 0, "a replica starts whenever it is needed");
        unsupported("deadline", template.getDeadlineMillis() != 0, "a service runs until it is deleted");
        unsupported("regions", template.getRegionsCount() > 0, "apply the service in each region");
        for (TaskGroup group : template.getGroupsList()) {
            unsupported("restart", GroupSize.independent(group), "a replica restarts whole, and alone");
            unsupported("minCount", GroupSize.elastic(group), "a replica runs whole, and scaling changes their number");
            unsupported("inputs", group.getInputsCount() > 0, "use an upload, an image or a shared directory");
            unsupported(
                    "network",
                    group.getNetwork() == NetworkMode.NETWORK_MODE_NONE,
                    "NONE lets no request reach the replica");
        }
    }

    private static void unsupported(String key, boolean isSet, String why) {
        if (isSet) {
            throw new InvalidResourceException("template." + key + ": set (expected: none in a service; " + why + ")");
        }
    }

    private static void size(Service.Builder service) {
        if (service.hasScaling() && service.hasReplicas()) {
            throw invalid(
                    "replicas",
                    Integer.toString(service.getReplicas()),
                    "none beside scaling, which sets their number");
        }
        if (service.hasScaling()) {
            service.setScaling(scaling(service.getScaling(), service.getTemplate()));
        } else {
            service.setReplicas(service.hasReplicas() ? service.getReplicas() : 1);
            require(Ranges.problem("replicas", service.getReplicas(), 0, ServiceLimits.REPLICAS_MAX));
        }
        int fewest = service.hasScaling() ? service.getScaling().getMin() : service.getReplicas();
        if (service.getMinReady() < 0 || service.getMinReady() > fewest) {
            throw invalid(
                    "minReady",
                    Integer.toString(service.getMinReady()),
                    "0 to " + fewest + ", which is " + (service.hasScaling() ? "scaling.min" : "replicas")
                            + "; lower minReady in the service's file first");
        }
        int most = service.hasScaling() ? service.getScaling().getMax() : service.getReplicas();
        if (service.getRollout().getMaxSurge() == 0 && most > 0 && service.getMinReady() == most) {
            throw invalid(
                    "rollout.maxSurge",
                    "0",
                    "at least 1 while minReady needs every replica, or none could be replaced");
        }
    }

    private static ScalingPolicy scaling(ScalingPolicy given, JobSpec template) {
        require(Ranges.problem("scaling.max", given.getMax(), 1, ServiceLimits.REPLICAS_MAX));
        int min = given.hasMin() ? given.getMin() : 1;
        if (min < 1 || min > given.getMax()) {
            throw invalid(
                    "scaling.min",
                    Integer.toString(min),
                    "1 to " + given.getMax() + ", which is scaling.max"
                            + (min == 0 ? "; without a replica there is no load to read" : ""));
        }
        require(Ranges.problem("scaling.metrics entries", given.getMetricsCount(), 1, ServiceLimits.METRICS_MAX));
        Set<String> seen = new TreeSet<>();
        for (String metric : given.getMetricsList()) {
            if (MetricSelector.parse(metric).isEmpty() || !seen.add(metric)) {
                throw invalid(
                        "scaling.metrics",
                        metric,
                        "the name of a Prometheus gauge, given once, perhaps with labels such as {a=\"b\",c!=\"d\"}");
            }
        }
        if (!Double.isFinite(given.getTarget()) || given.getTarget() <= 0) {
            throw invalid("scaling.target", Double.toString(given.getTarget()), "the load of one replica, above 0");
        }
        path("scaling.path", given.getPath());
        port("scaling.port", given.getPort(), template);
        return given.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .setMin(min)
                .setPath(given.getPath().isEmpty() ? "/metrics" : given.getPath())
                .setDownDelayMillis(duration(
                        "scaling.downDelay", given.getDownDelayMillis(), ServiceLimits.DOWN_DELAY_MILLIS_DEFAULT))
                .build();
    }

    private static RolloutPolicy rollout(RolloutPolicy given) {
        int surge = given.hasMaxSurge() ? given.getMaxSurge() : 1;
        int unavailable = given.hasMaxUnavailable() ? given.getMaxUnavailable() : 1;
        require(Ranges.problem("rollout.maxSurge", surge, 0, ServiceLimits.REPLICAS_MAX));
        require(Ranges.problem("rollout.maxUnavailable", unavailable, 0, ServiceLimits.REPLICAS_MAX));
        if (surge == 0 && unavailable == 0) {
            throw invalid(
                    "rollout.maxSurge", "0", "at least 1 while maxUnavailable is 0, or no replica could be replaced");
        }
        require(Ranges.durationProblem(
                "rollout.stableAfter", given.getStableAfterMillis(), 0, ServiceLimits.STABLE_AFTER_MILLIS_MAX));
        return given.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .setMaxSurge(surge)
                .setMaxUnavailable(unavailable)
                .build();
    }

    private static ReadinessProbe readiness(ReadinessProbe given, JobSpec template) {
        path("readiness.path", given.getPath());
        port("readiness.port", given.getPort(), template);
        List<String> groups =
                template.getGroupsList().stream().map(TaskGroup::getName).toList();
        if (!given.getGroup().isEmpty() && !groups.contains(given.getGroup())) {
            throw invalid(
                    "readiness.group",
                    given.getGroup(),
                    "one of the template's groups: " + Names.shown(String.join(", ", groups)));
        }
        ReadinessProbe probe = ReadinessProbe.newBuilder()
                .setPeriodMillis(ServiceLimits.PERIOD_MILLIS_DEFAULT)
                .setTimeoutMillis(ServiceLimits.TIMEOUT_MILLIS_DEFAULT)
                .setFailureThreshold(ServiceLimits.FAILURE_THRESHOLD_DEFAULT)
                .mergeFrom(given)
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .setStartupTimeoutMillis(duration(
                        "readiness.startupTimeout",
                        given.getStartupTimeoutMillis(),
                        ServiceLimits.STARTUP_TIMEOUT_MILLIS_DEFAULT))
                .setUnreadyTimeoutMillis(duration(
                        "readiness.unreadyTimeout",
                        given.getUnreadyTimeoutMillis(),
                        ServiceLimits.UNREADY_TIMEOUT_MILLIS_DEFAULT))
                .build();
        require(Ranges.durationProblem(
                "readiness.period",
                probe.getPeriodMillis(),
                ServiceLimits.PERIOD_MILLIS_MIN,
                ServiceLimits.PERIOD_MILLIS_MAX));
        require(Ranges.durationProblem(
                "readiness.timeout",
                probe.getTimeoutMillis(),
                ServiceLimits.TIMEOUT_MILLIS_MIN,
                ServiceLimits.TIMEOUT_MILLIS_MAX));
        require(Ranges.problem(
                "readiness.failureThreshold", probe.getFailureThreshold(), 1, ServiceLimits.FAILURE_THRESHOLD_MAX));
        return probe;
    }

    private static long duration(String field, long given, long otherwise) {
        long millis = given == 0 ? otherwise : given;
        require(Ranges.durationProblem(field, millis, ServiceLimits.WAIT_MILLIS_MIN, ServiceLimits.WAIT_MILLIS_MAX));
        return millis;
    }

    private static void port(String field, String name, JobSpec template) {
        if (!name.isEmpty() && !template.getPortsList().contains(name)) {
            throw invalid(
                    field,
                    name,
                    "one of the template's ports: " + Names.shown(String.join(", ", template.getPortsList())));
        }
    }

    private static void path(String field, String path) {
        require(Ranges.problem(field + " (characters)", path.length(), 0, ServiceLimits.PATH_CHARS_MAX));
        if (!path.isEmpty() && !PATH.matcher(path).matches()) {
            throw invalid(field, path, "the path of a URL, such as /health");
        }
    }

    private static InvalidResourceException invalid(String field, String value, String expected) {
        return new InvalidResourceException(Names.message(field, value, expected));
    }
}
