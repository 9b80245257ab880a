package io.surestate.server.access.privacy;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the fields of any message that can lead to a message of certain types, at any depth. Thread-safe. */
final class NestedFields {
    private final Set<Descriptor> targets;
    private final Map<Descriptor, List<FieldDescriptor>> byType = new ConcurrentHashMap<>();

    NestedFields(Descriptor... targets) {
        this.targets = Set.of(targets);
    }

    List<FieldDescriptor> in(Message message) {
        return byType.computeIfAbsent(
                message.getDescriptorForType(),
                type -> type.getFields().stream()
                        .filter(field -> leadsToTarget(field, new HashSet<>()))
                        .toList());
    }

    private boolean leadsToTarget(FieldDescriptor field, Set<Descriptor> visited) {
        if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) {
            return false;
        }
        Descriptor type = field.getMessageType();
        return targets.contains(type)
                || (visited.add(type) && type.getFields().stream().anyMatch(inner -> leadsToTarget(inner, visited)));
    }
}
