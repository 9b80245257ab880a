package io.surestate.server.access.audit;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.surestate.api.ConfigResources;
import io.surestate.api.v1.ApplyResourcesRequest;
import io.surestate.api.v1.CancelJobsRequest;
import io.surestate.api.v1.DeleteResourcesRequest;
import io.surestate.api.v1.UpdateJobRequest;
import io.surestate.api.v1.UpdateJobsRequest;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** What the audit log keeps of a request: never commands, scripts or variables, which may hold secrets. */
record RequestSummary(String tenant, String target) {
    static final RequestSummary NONE = new RequestSummary("", "");

    private static final int OBJECTS_NAMED_MAX = 5;

    private static final List<List<String>> TENANTS =
            paths("tenant header.tenant job.tenant start.tenant filter.tenant");
    private static final List<List<String>> TARGETS = paths(
            "job.name job start.job name hold id server_id client_address hello.node_name plan.scheduler accelerator.model countable.name");

    static RequestSummary of(Message request) {
        boolean dryRun = value(request, List.of("header", "validate_only")).equals(true);
        return new RequestSummary(first(request, TENANTS), target(request) + (dryRun ? " (validate only)" : ""));
    }

    private static String target(Message request) {
        if (request instanceof ApplyResourcesRequest apply) {
            return listed(
                    apply.getResourcesList(),
                    resource -> ConfigResources.kind(resource).isEmpty() ? "" : ConfigResources.path(resource));
        }
        if (request instanceof DeleteResourcesRequest delete) {
            return listed(delete.getResourcesList(), reference -> reference.getKind() + "/" + reference.getName());
        }
        if (request instanceof CancelJobsRequest cancel) {
            return listed(cancel.getJobsList(), job -> job);
        }
        if (request instanceof UpdateJobsRequest update) {
            return listed(update.getUpdatesList(), UpdateJobRequest::getJob);
        }
        return first(request, TARGETS);
    }

    private static <T> String listed(List<T> objects, Function<T, String> path) {
        return objects.stream().limit(OBJECTS_NAMED_MAX).map(path).collect(Collectors.joining(" "))
                + (objects.size() > OBJECTS_NAMED_MAX ? " and " + (objects.size() - OBJECTS_NAMED_MAX) + " more" : "");
    }

    private static List<List<String>> paths(String names) {
        return Arrays.stream(names.split(" "))
                .map(name -> List.of(name.split("\\.")))
                .toList();
    }

    private static String first(Message request, List<List<String>> paths) {
        for (List<String> path : paths) {
            if (value(request, path) instanceof String text && !text.isEmpty()) {
                return text;
            }
        }
        return "";
    }

    private static Object value(Message request, List<String> path) {
        Object value = request;
        for (String name : path) {
            value = value instanceof Message message ? field(message, name) : "";
        }
        return value;
    }

    /** Faster than a lookup by name, which builds the qualified name first. */
    private static Object field(Message message, String name) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.getName().equals(name)) {
                return message.getField(field);
            }
        }
        return "";
    }
}
