package io.surestate.server.attestation;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;

/** A part of a little-endian structure. Reading beyond its end is a {@link Refusal}. Immutable. */
final class Bytes {
    private final String name;
    private final byte[] content;

    /** @param name of the whole structure, for refusals */
    Bytes(String name, byte[] content) {
        this.name = name;
        this.content = content;
    }

    int size() {
        return content.length;
    }

    Bytes at(long offset, long length) {
        Refusal.unless(
                offset >= 0 && length >= 0 && offset + length <= size(),
                name,
                "truncated",
                "as many bytes as its lengths state");
        return new Bytes(name, Arrays.copyOfRange(content, (int) offset, (int) (offset + length)));
    }

    Bytes from(long offset) {
        return at(offset, size() - offset);
    }

    int u8(int offset) {
        return Byte.toUnsignedInt(at(offset, 1).content[0]);
    }

    int u16(int offset) {
        return u8(offset) | u8(offset + 1) << 8;
    }

    long u32(int offset) {
        return u16(offset) | (long) u16(offset + 2) << 16;
    }

    Bytes reversed() {
        byte[] reversed = new byte[size()];
        for (int i = 0; i < reversed.length; i++) {
            reversed[i] = content[size() - 1 - i];
        }
        return new Bytes(name, reversed);
    }

    Bytes plus(Bytes more) {
        return new Bytes(
                name,
                ByteBuffer.allocate(size() + more.size())
                        .put(content)
                        .put(more.content)
                        .array());
    }

    /** Unsigned and big-endian. */
    BigInteger number() {
        return new BigInteger(1, content);
    }

    boolean isZero() {
        return number().signum() == 0;
    }

    String hex() {
        return HexFormat.of().formatHex(content);
    }

    byte[] array() {
        return content.clone();
    }
}
