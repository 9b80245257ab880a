package io.surestate.server.subsystem.submithook;

import io.surestate.api.ImageReference;
import io.surestate.api.JobClasses;
import io.surestate.api.Quotas;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.JobSpec;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.TaskGroup;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** What a submit hook learns of a job. Variables and commands are left out, since they are large and may hold secrets. Pure. */
final class HookInput {
    private HookInput() {}

    static Map<String, Object> of(Job job, Identity caller, boolean dryRun) {
        return Map.of(
                "user", JobClasses.user(job),
                "role", caller.getRole().name().replace("ROLE_", "").toLowerCase(Locale.ROOT),
                "tenant", job.getTenant(),
                "dryRun", dryRun,
                "job", job(job));
    }

    private static Map<String, Object> job(Job job) {
        JobSpec spec = job.getSpec();
        Map<String, Object> facts = new TreeMap<>();
        facts.put("name", job.getName());
        facts.put("class", spec.getJobClass());
        facts.put("qos", spec.getQos());
        facts.put("timeLimitSeconds", spec.getTimeLimitMillis() / 1_000);
        facts.put("priority", spec.getPriority());
        facts.put("array", spec.getArray().getIndices());
        facts.put("pools", spec.getPoolsList());
        facts.put("labels", byKey(spec.getLabelsList()));
        facts.put("annotations", byKey(spec.getAnnotationsList()));
        facts.put("groups", spec.getGroupsList().stream().map(HookInput::group).toList());
        return facts;
    }

    private static Map<String, Object> group(TaskGroup group) {
        Map<String, Object> facts = new TreeMap<>();
        facts.put("name", group.getName());
        facts.put("count", group.getCount());
        facts.put("cpuMillicores", group.getResources().getCpuMillicores());
        facts.put("memoryBytes", group.getResources().getMemoryBytes());
        facts.put(
                "devices",
                group.getResources().getDevicesList().stream()
                        .map(request -> Map.of(
                                "kind", Quotas.name(request.getKind()),
                                "count", request.getCount(),
                                "model", request.getModel()))
                        .toList());
        facts.put("exclusive", group.getExclusive());
        facts.put("nodeSelector", group.getNodeSelectorList());
        facts.put("image", group.getImage());
        facts.put("images", ImageReference.namedBy(group));
        facts.put("workingDir", group.getWorkingDir().isEmpty() ? group.getSubmitDir() : group.getWorkingDir());
        facts.put("output", group.getOutput());
        facts.put("error", group.getError());
        return facts;
    }

    private static Map<String, String> byKey(List<Label> pairs) {
        Map<String, String> values = new TreeMap<>();
        pairs.forEach(pair -> values.put(pair.getKey(), pair.getValue()));
        return values;
    }
}
