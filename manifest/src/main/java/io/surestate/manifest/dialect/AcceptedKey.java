package io.surestate.manifest.dialect;

import com.google.protobuf.Descriptors.Descriptor;
import io.surestate.api.v1.JobManifest;
import io.surestate.api.v1.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One spelling of a key that {@link ManifestReader} takes. Schemas that refuse other keys are made from these.
 *
 * @param entry is absent for a key that {@code job get} adds to a job
 * @param alsoText says whether text may stand in place of the field's list, keys or whole number
 */
public record AcceptedKey(String name, Optional<MessageSchema.Entry> entry, boolean alsoText) {

    /** Lists the keys of a message type, with their aliases and in snake_case too. */
    public static List<AcceptedKey> of(Descriptor type) {
        List<AcceptedKey> keys = declared(type);
        if (type.equals(JobManifest.getDescriptor())) {
            ManifestReader.JOB_ADDITIONS.stream()
                    .sorted()
                    .filter(name -> MessageSchema.of(type).find(name).isEmpty())
                    .forEach(name -> keys.add(new AcceptedKey(name, Optional.empty(), false)));
        }
        return List.copyOf(keys);
    }

    private static List<AcceptedKey> declared(Descriptor type) {
        MessageSchema schema = MessageSchema.of(type);
        List<AcceptedKey> keys = new ArrayList<>();
        for (String name : schema.spellings()) {
            MessageSchema.Entry entry = schema.find(name).orElseThrow();
            boolean alsoText = entry.options().getShell()
                    || Scalars.isLimit(entry.field())
                    || (type.equals(JobManifest.getDescriptor()) && name.equals("network"));
            keys.add(new AcceptedKey(name, Optional.of(entry), alsoText));
        }
        return keys;
    }

    /** Says whether an amount may be a number as well as text. The other units need a suffix. */
    public static boolean takesNumbers(Unit unit) {
        return switch (unit) {
            case UNIT_CPU, UNIT_SHARE, UNIT_BYTES, UNIT_WATTS -> true;
            case UNIT_BIT_RATE, UNIT_DURATION, UNIT_INSTANT, UNIT_UNSPECIFIED, UNRECOGNIZED -> false;
        };
    }

    /** Says whether the reader skips the key with any value. */
    public boolean ignored() {
        return entry.map(known -> known.options().getOutputOnly()).orElse(true);
    }

    /** Lists the keys of its value, or of each element of its list. Scalars and maps have none. */
    public Optional<List<AcceptedKey>> nested() {
        return entry.filter(known -> known.isMessage() && !known.isMap())
                .map(known -> ShortForm.isTemplate(known.field())
                        ? declared(JobManifest.getDescriptor()).stream()
                                .filter(key -> !ShortForm.NOT_IN_TEMPLATE.contains(key.name))
                                .toList()
                        : of(known.field().getMessageType()));
    }
}
