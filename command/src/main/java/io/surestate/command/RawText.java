package io.surestate.command;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Carries bytes of any encoding in strings. UTF-8 is decoded, and each other byte becomes a character for private use. Pure. */
public final class RawText {
    private static final int FIRST_ESCAPE = 0x10FE00;
    private static final Pattern ESCAPE = Pattern.compile("[\\x{10FE80}-\\x{10FEFF}]");

    private RawText() {}

    public static String decode(ByteBuffer bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        CharBuffer valid = CharBuffer.allocate(bytes.remaining());
        StringBuilder text = new StringBuilder();
        while (bytes.hasRemaining()) {
            decoder.reset().decode(bytes, valid.clear(), true);
            text.append(ESCAPE.matcher(valid.flip())
                    .replaceAll(same -> escape(same.group().getBytes(StandardCharsets.UTF_8))));
            if (bytes.hasRemaining()) {
                text.append(escape(bytes.get()));
            }
        }
        return text.toString();
    }

    private static String escape(byte... bytes) {
        StringBuilder text = new StringBuilder();
        for (byte one : bytes) {
            text.appendCodePoint(FIRST_ESCAPE + Byte.toUnsignedInt(one));
        }
        return text.toString();
    }

    /** Returns the bytes that {@link #decode} has read. Any other text becomes UTF-8. */
    public static byte[] encode(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
        Matcher escapes = ESCAPE.matcher(text);
        int from = 0;
        while (escapes.find()) {
            bytes.writeBytes(text.substring(from, escapes.start()).getBytes(StandardCharsets.UTF_8));
            bytes.write(text.codePointAt(escapes.start()) - FIRST_ESCAPE);
            from = escapes.end();
        }
        bytes.writeBytes(text.substring(from).getBytes(StandardCharsets.UTF_8));
        return bytes.toByteArray();
    }

    /** Returns whether Java could not pass this text to the kernel as it came. */
    public static boolean hasRawBytes(String text) {
        return ESCAPE.matcher(text).find();
    }
}
