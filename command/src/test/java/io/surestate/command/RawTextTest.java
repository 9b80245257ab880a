package io.surestate.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RawTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "6772fc6e", "c3", "c3bc", "e28241ff00", "eda080", "c080", "f48fba80", "f48fbbbffc"})
    void anyBytesComeBack(String digits) {
        byte[] bytes = HexFormat.of().parseHex(digits);

        assertThat(RawText.encode(RawText.decode(ByteBuffer.wrap(bytes)))).isEqualTo(bytes);
    }

    @Test
    void utf8IsText() {
        assertThat(RawText.decode(StandardCharsets.UTF_8.encode("grün"))).isEqualTo("grün");
    }
}
