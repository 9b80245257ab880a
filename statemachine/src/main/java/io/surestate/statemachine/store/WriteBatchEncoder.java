package io.surestate.statemachine.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a serialized RocksDB write batch, the record of its write-ahead log. One JNI call then passes all rows; a call
 * for each costs as much as its insert. Not thread-safe.
 */
final class WriteBatchEncoder {
    /** A sequence number, which RocksDB sets, and the number of rows. */
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;

    private static final byte DELETE_IN_FAMILY = 4;
    private static final byte PUT_IN_FAMILY = 5;

    private record Row(byte type, int familyId, ByteString key, ByteString value) {}

    private final List<Row> rows = new ArrayList<>();
    private int bytes = HEADER_BYTES;

    void put(int familyId, ByteString key, ByteString value) {
        add(new Row(PUT_IN_FAMILY, familyId, key, value));
        bytes += CodedOutputStream.computeBytesSizeNoTag(value);
    }

    void delete(int familyId, ByteString key) {
        add(new Row(DELETE_IN_FAMILY, familyId, key, ByteString.EMPTY));
    }

    void addAll(WriteBatchEncoder later) {
        rows.addAll(later.rows);
        bytes += later.bytes - HEADER_BYTES;
    }

    private void add(Row row) {
        rows.add(row);
        bytes += Byte.BYTES
                + CodedOutputStream.computeUInt32SizeNoTag(row.familyId())
                + CodedOutputStream.computeBytesSizeNoTag(row.key());
    }

    int bytes() {
        return bytes;
    }

    /** RocksDB and Protobuf encode fixed integers, varints and length-prefixed strings alike. */
    byte[] encode() {
        byte[] encoded = new byte[bytes];
        CodedOutputStream out = CodedOutputStream.newInstance(encoded);
        try {
            out.writeFixed64NoTag(0);
            out.writeFixed32NoTag(rows.size());
            for (Row row : rows) {
                out.write(row.type());
                out.writeUInt32NoTag(row.familyId());
                out.writeBytesNoTag(row.key());
                if (row.type() == PUT_IN_FAMILY) {
                    out.writeBytesNoTag(row.value());
                }
            }
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        out.checkNoSpaceLeft();
        return encoded;
    }
}
