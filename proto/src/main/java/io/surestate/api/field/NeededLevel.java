package io.surestate.api.field;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import io.surestate.api.v1.JobField;
import io.surestate.api.v1.JobPatch;
import io.surestate.api.v1.JobSpec;
import java.util.List;

/**
 * Says which feature level a job needs by the declarations of its fields.
 *
 * @param path names the first field that needs this level, and is empty if every cluster takes the job
 */
public record NeededLevel(int level, String path) {
    /** Every cluster has this level. */
    public static final NeededLevel ANY = new NeededLevel(1, "");

    /** Each submission is checked, so only the fields that can need a level are read. */
    private static final List<DeclaredField> FIELDS = withLevels(DeclaredField.ofSpec());

    /** Returns the level below which the servers refuse a spec. */
    public static NeededLevel forServers(JobSpec spec) {
        return ANY.raisedBy(spec, FIELDS, JobField.Checker.SERVERS);
    }

    /** Returns the level below which a client must not send a spec, because the servers could run it without one of its fields. */
    public static NeededLevel forClients(JobSpec spec) {
        return ANY.raisedBy(spec, FIELDS, JobField.Checker.CLIENTS);
    }

    /** Returns the level of the values that a patch gives to a job. */
    public static int ofPatch(JobPatch patch) {
        JobSpec.Builder spec = JobSpec.newBuilder();
        patch.getAllFields()
                .forEach((field, value) ->
                        DeclaredField.replacedBy(field).ifPresent(own -> spec.setField(own.descriptor(), value)));
        return forClients(spec.build()).level();
    }

    /** Returns the level that one field declares. */
    public static int ofField(Descriptor type, int number) {
        return DeclaredField.declarationOf(type.findFieldByNumber(number)).getLevel();
    }

    private static List<DeclaredField> withLevels(List<DeclaredField> fields) {
        return fields.stream()
                .map(field -> field.keeping(withLevels(field.parts())))
                .filter(field -> field.declaration().getLevel() > ANY.level
                        || !field.parts().isEmpty()
                        || field.enumValues().stream()
                                .anyMatch(value ->
                                        DeclaredField.declarationOf(value).getLevel() > ANY.level))
                .toList();
    }

    private NeededLevel raisedBy(Message message, List<DeclaredField> fields, JobField.Checker checker) {
        NeededLevel needed = this;
        for (DeclaredField field : fields) {
            for (Object value : field.valuesIn(message)) {
                needed = needed.raisedBy(field.declaration(), field.path(), checker);
                if (value instanceof Message part) {
                    needed = needed.raisedBy(part, field.parts(), checker);
                } else if (value instanceof EnumValueDescriptor constant) {
                    needed = needed.raisedBy(DeclaredField.declarationOf(constant), field.path(), checker);
                }
            }
        }
        return needed;
    }

    private NeededLevel raisedBy(JobField declaration, String field, JobField.Checker checker) {
        boolean checks = declaration.getCheckedBy() == checker
                || declaration.getCheckedBy() == JobField.Checker.SERVERS_AND_CLIENTS;
        return checks && declaration.getLevel() > level ? new NeededLevel(declaration.getLevel(), field) : this;
    }
}
