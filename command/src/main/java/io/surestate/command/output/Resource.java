package io.surestate.command.output;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.Message;
import io.surestate.manifest.dialect.ManifestWriter;
import java.io.IOException;

/**
 * Holds a printable result.
 *
 * @param name identifies it in other commands
 */
public record Resource(String name, Body body) {
    public static Resource of(String name, Message message) {
        return new Resource(name, (writer, out) -> writer.fields(message, out));
    }

    /** Writes the fields of a resource as JSON or YAML. */
    public interface Body {
        void fields(ManifestWriter writer, JsonGenerator out) throws IOException;
    }
}
