package io.surestate.statemachine.row;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import io.surestate.log.v1.RequestKey;
import io.surestate.log.v1.RequestOutcome;
import io.surestate.statemachine.state.OutcomeReferences;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.StateStore;
import java.io.IOException;
import java.util.Optional;

/** Reads the rows of outcomes. The store has the row of each outcome that the state only refers to. For any thread. */
public final class OutcomeRows {
    /** A reference would take as much heap as a smaller outcome. */
    private static final int PARSED_BYTES_MAX = 64;

    private OutcomeRows() {}

    /** Returns what a start keeps of a row. It skips the outcome, which few requests ask for again and which stays stored. */
    static RequestOutcome load(ByteString row) throws InvalidProtocolBufferException {
        CodedInputStream in = row.newCodedInput();
        try {
            for (int start = 0; !in.isAtEnd(); start = in.getTotalBytesRead()) {
                int tag = in.readTag();
                if (WireFormat.getTagFieldNumber(tag) == RequestOutcome.OUTCOME_FIELD_NUMBER) {
                    int bytes = in.readRawVarint32();
                    in.skipRawBytes(bytes);
                    return bytes <= PARSED_BYTES_MAX
                            ? RequestOutcome.parseFrom(row)
                            : OutcomeReferences.referring(
                                    RequestOutcome.newBuilder()
                                            .mergeFrom(row.substring(0, start))
                                            .mergeFrom(row.substring(in.getTotalBytesRead())),
                                    bytes);
                }
                in.skipField(tag);
            }
        } catch (IOException unreadable) {
            throw new InvalidProtocolBufferException(unreadable);
        }
        return RequestOutcome.parseFrom(row);
    }

    /** Returns the stored row of a request, which may be newer than any published state. */
    public static Optional<RequestOutcome> read(StateStore store, RequestKey key) {
        return store.get(Family.LIVE, new LiveRow.OutcomeRow(key).key()).map(OutcomeRows::parse);
    }

    static RequestOutcome parse(ByteString row) {
        try {
            return RequestOutcome.parseFrom(row);
        } catch (InvalidProtocolBufferException unreadable) {
            throw new CorruptStateException(unreadable);
        }
    }
}
