package io.surestate.statemachine.replay;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.surestate.log.v1.LogEntry;
import io.surestate.statemachine.CommittedEntry;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * A log from its first entry on, with the results that the recording code computed.
 *
 * @param rowsHash the hash of all stored rows after the last entry
 */
record RecordedLog(List<Step> steps, String rowsHash) {
    record Step(CommittedEntry entry, Replica.Result result) {}

    /** Applies the entries with the state machine on the class path, and keeps its results. */
    static RecordedLog of(List<CommittedEntry> entries, Path scratch) throws IOException {
        try (Replica replica = new Replica()) {
            List<Step> steps = new ArrayList<>();
            for (CommittedEntry entry : entries) {
                steps.add(new Step(entry, replica.resultOf(replica.apply(entry))));
            }
            return new RecordedLog(steps, replica.checkpointAndHashRows(scratch));
        }
    }

    static RecordedLog read(Path file) throws IOException {
        try (InputStream bytes = new GZIPInputStream(Files.newInputStream(file))) {
            CodedInputStream in = CodedInputStream.newInstance(bytes);
            String rowsHash = in.readString();
            List<Step> steps = new ArrayList<>();
            while (!in.isAtEnd()) {
                long term = in.readInt64();
                ByteString entry = in.readBytes();
                steps.add(new Step(
                        new CommittedEntry(
                                term,
                                steps.size() + 1L,
                                entry.isEmpty() ? Optional.empty() : Optional.of(LogEntry.parseFrom(entry))),
                        new Replica.Result(in.readFixed32(), in.readFixed32())));
            }
            return new RecordedLog(steps, rowsHash);
        }
    }

    void write(Path file) throws IOException {
        try (OutputStream bytes = new GZIPOutputStream(Files.newOutputStream(file))) {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes);
            out.writeStringNoTag(rowsHash);
            for (Step step : steps) {
                out.writeInt64NoTag(step.entry().term());
                out.writeBytesNoTag(
                        step.entry().entry().map(LogEntry::toByteString).orElse(ByteString.EMPTY));
                out.writeFixed32NoTag(step.result().digestPrefix());
                out.writeFixed32NoTag(step.result().outcomesChecksum());
            }
            out.flush();
        }
    }
}
