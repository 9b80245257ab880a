package io.surestate.manifest;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.CharacterCodingException;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Decodes files that people write: UTF-8, or UTF-16 with a byte order mark. */
public final class Text {
    private Text() {}

    /**
     * Returns the text without its byte order mark.
     *
     * @throws CharacterCodingException the bytes have another encoding, or a NUL, which no text has
     */
    public static String decode(byte[] bytes) throws IOException {
        StringWriter decoded = new StringWriter(bytes.length);
        try (Reader reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
            reader.transferTo(decoded);
        }
        String text = decoded.toString();
        if (text.indexOf('\0') >= 0) {
            throw new CharacterCodingException();
        }
        return text;
    }
}
