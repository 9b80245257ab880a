package io.surestate.manifest.dialect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import io.surestate.api.v1.DeviceAilment;
import io.surestate.api.v1.ManifestField;
import io.surestate.api.v1.Options;
import java.io.IOException;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

class KeyAliasesTest {
    /** As {@link DeviceAilment}, whose reason files may call its cause too. */
    private static Descriptor withAlias() {
        FileDescriptor file = DeviceAilment.getDescriptor().getFile();
        FileDescriptorProto.Builder changed = file.toProto().toBuilder();
        changed.getMessageTypeBuilder(DeviceAilment.getDescriptor().getIndex())
                .getFieldBuilder(1)
                .getOptionsBuilder()
                .setExtension(
                        Options.manifest,
                        ManifestField.newBuilder().addAliases("rootCause").build());
        try {
            return FileDescriptor.buildFrom(
                            changed.build(), file.getDependencies().toArray(FileDescriptor[]::new))
                    .findMessageTypeByName("DeviceAilment");
        } catch (DescriptorValidationException invalid) {
            throw new IllegalArgumentException(invalid);
        }
    }

    private static String readAndWritten(String manifest) throws IOException {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(withAlias());
        new ManifestReader().read("file", manifest, message);
        StringWriter text = new StringWriter();
        try (JsonGenerator json = Documents.yaml(text)) {
            new ManifestWriter().write(message.build(), json);
        }
        return text.toString();
    }

    @Test
    void readsAliasesAndWritesTheName() throws IOException {
        assertThat(readAndWritten("rootCause: heat"))
                .isEqualTo(readAndWritten("root_cause: heat"))
                .isEqualTo(readAndWritten("reason: heat"))
                .contains("reason: heat");
    }

    @Test
    void refusesAKeyBesideItsAlias() {
        assertThatThrownBy(() -> readAndWritten("reason: heat\nrootCause: heat"))
                .hasMessage("file:2: rootCause: given twice (expected: once)");
    }
}
