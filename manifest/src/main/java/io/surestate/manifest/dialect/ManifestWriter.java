package io.surestate.manifest.dialect;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.util.List;

/**
 * Writes API messages in the manifest dialect, to any generator. Zero and empty values are left out unless the field's options keep
 * them. What it writes of a job's own fields, {@link ManifestReader} reads back to the same message. Thread-safe.
 */
public final class ManifestWriter {

    /** Writes a message as one object. */
    public void write(Message message, JsonGenerator out) throws IOException {
        out.writeStartObject();
        fields(message, out);
        out.writeEndObject();
    }

    /** The keys and values of a message, into an object that the caller began. */
    public void fields(Message message, JsonGenerator out) throws IOException {
        MessageSchema shape = MessageSchema.of(message.getDescriptorForType());
        for (MessageSchema.Entry entry : shape.entries().values()) {
            Message holder = message;
            for (FieldDescriptor parent : entry.parents()) {
                holder = (Message) holder.getField(parent);
            }
            entry(holder, entry, out);
        }
    }

    private void entry(Message holder, MessageSchema.Entry entry, JsonGenerator out) throws IOException {
        FieldDescriptor field = entry.field();
        if (field.hasPresence() && !holder.hasField(field)) {
            return;
        }
        Object value = holder.getField(field);
        if (!isWritten(entry, value)) {
            return;
        }
        out.writeFieldName(entry.key());
        if (entry.isMap()) {
            map((List<?>) value, field, out);
        } else if (field.isRepeated()) {
            out.writeStartArray();
            for (Object element : (List<?>) value) {
                value(element, entry, out);
            }
            out.writeEndArray();
        } else {
            value(value, entry, out);
        }
    }

    private static boolean isWritten(MessageSchema.Entry entry, Object value) {
        FieldDescriptor field = entry.field();
        if (field.isRepeated()) {
            return entry.options().getAlways() || !((List<?>) value).isEmpty();
        }
        return field.hasPresence() || entry.options().getAlways() || !value.equals(field.getDefaultValue());
    }

    private void value(Object value, MessageSchema.Entry entry, JsonGenerator out) throws IOException {
        switch (entry.options().getUnit()) {
            case UNIT_UNSPECIFIED, UNRECOGNIZED -> plain(value, out);
            default -> out.writeString(UnitText.format(entry.options().getUnit(), ((Number) value).longValue()));
        }
    }

    private void plain(Object value, JsonGenerator out) throws IOException {
        switch (value) {
            case Message message -> write(message, out);
            case EnumValueDescriptor named -> out.writeString(EnumNames.shortName(named));
            case Double fraction -> out.writeNumber(fraction);
            case Number number -> out.writeNumber(number.longValue());
            case ByteString bytes -> out.writeBinary(bytes.toByteArray());
            case Boolean flag -> out.writeBoolean(flag);
            default -> out.writeString(value.toString());
        }
    }

    private void map(List<?> elements, FieldDescriptor field, JsonGenerator out) throws IOException {
        FieldDescriptor key = field.getMessageType().getFields().get(0);
        FieldDescriptor value = field.getMessageType().getFields().get(1);
        out.writeStartObject();
        for (Object element : elements) {
            Message pair = (Message) element;
            out.writeFieldName(pair.getField(key).toString());
            plain(pair.getField(value), out);
        }
        out.writeEndObject();
    }
}
