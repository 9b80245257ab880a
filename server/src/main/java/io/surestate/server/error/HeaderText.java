package io.surestate.server.error;

/** Truncates text to fit a gRPC header, where each non-ASCII byte takes three. */
final class HeaderText {
    private static final String CUT = " ... (cut)";
    private static final int ENCODED_BYTE = 3;

    private HeaderText() {}

    /** The text itself where it fits, otherwise its beginning. */
    static String cut(String text, int bytesMax) {
        int bytes = 0;
        int fits = 0;
        for (int at = 0; at < text.length(); ) {
            int character = text.codePointAt(at);
            bytes += encodedBytes(character);
            if (bytes > bytesMax) {
                return text.substring(0, fits) + CUT;
            }
            at += Character.charCount(character);
            fits = bytes + CUT.length() <= bytesMax ? at : fits;
        }
        return text;
    }

    private static int encodedBytes(int character) {
        if (character >= ' ' && character <= '~' && character != '%') {
            return 1;
        }
        int bytes = character < 0x80 ? 1 : character < 0x800 ? 2 : character < 0x10000 ? 3 : 4;
        return ENCODED_BYTE * bytes;
    }
}
