package io.surestate.server.transport.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.InputStream;

/** Estimates from its encoding what a message will take as objects: a field of two bytes can become an object of fifty. Pure. */
final class ParsedSize {
    private static final int OBJECT_BYTES = 48;

    /** A field that the schema lacks is kept in lists of its own. */
    private static final int UNKNOWN_FIELD_BYTES = 128;

    private ParsedSize() {}

    /** Leaves the stream, which must support marks, where it was. */
    static long of(InputStream encoded, Descriptor type) throws IOException {
        int bytes = encoded.available();
        encoded.mark(bytes + 1);
        long objects = objects(CodedInputStream.newInstance(encoded), type);
        encoded.reset();
        return bytes + objects;
    }

    /** No message of the API contains itself, so the schema bounds the depth. */
    private static long objects(CodedInputStream in, Descriptor type) throws IOException {
        long bytes = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            int wireType = WireFormat.getTagWireType(tag);
            boolean delimited = wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
            if (wireType == WireFormat.WIRETYPE_START_GROUP) {
                throw new InvalidProtocolBufferException("proto3 has no groups");
            } else if (field != null && delimited && field.getType() == FieldDescriptor.Type.MESSAGE) {
                int outer = in.pushLimit(in.readRawVarint32());
                bytes += OBJECT_BYTES + objects(in, field.getMessageType());
                in.popLimit(outer);
            } else {
                in.skipField(tag);
                bytes += field == null ? UNKNOWN_FIELD_BYTES : delimited ? OBJECT_BYTES : Long.BYTES;
            }
        }
        return bytes;
    }
}
