package io.surestate.server.access.audit;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.Arrays;
import java.util.List;

/** What the audit log keeps of a request: never commands, scripts or variables, which may hold secrets. */
record RequestSummary(String tenant, String target) {
    static final RequestSummary NONE = new RequestSummary("", "");

    private static final List<List<String>> TENANTS =
            paths("tenant header.tenant job.tenant start.tenant filter.tenant");
    private static final List<List<String>> TARGETS = paths(
            "job.name job start.job name hold id server_id client_address hello.node_name plan.scheduler accelerator.model countable.name");

    static RequestSummary of(Message request) {
        boolean dryRun = value(request, List.of("header", "validate_only")).equals(true);
        return new RequestSummary(
                first(request, TENANTS), first(request, TARGETS) + (dryRun ? " (validate only)" : ""));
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
