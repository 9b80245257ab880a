package io.surestate.api.field;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Message;
import io.surestate.api.v1.JobField;
import io.surestate.api.v1.JobSpec;
import java.util.List;

/**
 * Says which feature level a job needs by the declarations of its fields.
 *
 * @param path names the first field that needs this level, and is empty if every cluster takes the job
 */
public record NeededLevel(int level, String path) {
    /** Every cluster has this level. */
    public static final NeededLevel ANY = new NeededLevel(0, "");

    /** Each submission is checked, so only the fields that can need a level are read. */
    private static final List<DeclaredField> FIELDS = withLevels(DeclaredField.ofSpec());

    public static NeededLevel of(JobSpec spec) {
        return ANY.raisedBy(spec, FIELDS);
    }

    static List<DeclaredField> withLevels(List<DeclaredField> fields) {
        return fields.stream()
                .map(field -> field.keeping(withLevels(field.parts())))
                .filter(field -> field.declaration().getLevel() > ANY.level
                        || !field.parts().isEmpty()
                        || field.enumValues().stream()
                                .anyMatch(value ->
                                        DeclaredField.declarationOf(value).getLevel() > ANY.level))
                .toList();
    }

    NeededLevel raisedBy(Message message, List<DeclaredField> fields) {
        NeededLevel needed = this;
        for (DeclaredField field : fields) {
            for (Object value : field.valuesIn(message)) {
                needed = needed.raisedBy(field.declaration(), field.path());
                if (value instanceof Message part) {
                    needed = needed.raisedBy(part, field.parts());
                } else if (value instanceof EnumValueDescriptor constant) {
                    needed = needed.raisedBy(DeclaredField.declarationOf(constant), field.path());
                }
            }
        }
        return needed;
    }

    private NeededLevel raisedBy(JobField declaration, String field) {
        return declaration.getLevel() > level ? new NeededLevel(declaration.getLevel(), field) : this;
    }
}
