package io.surestate.server.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.server.replication.log.DamagedLogException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files as Ratis itself writes them, damaged. */
class LogFilesTest {
    private static final int ENTRIES = 40;
    private static final int ENTRY_BYTES = 700;
    private static final int PREALLOCATED_BYTES = 64 << 10;

    @TempDir
    private Path directory;

    private Path current;
    private LogFiles files;
    /** Offset of each entry, and of the end. */
    private final List<Long> offsets = new ArrayList<>();

    @BeforeEach
    void makeDirectory() throws IOException {
        current = Files.createDirectories(directory.resolve("current"));
        files = new LogFiles(current, directory.resolve("reached"));
    }

    private Path write(String name) throws IOException {
        return write(name, 1);
    }

    private Path write(String name, long term) throws IOException {
        Path file = current.resolve(name);
        Random random = new Random(1);
        offsets.clear();
        long offset = 8;
        try (SegmentedRaftLogOutputStream out = new SegmentedRaftLogOutputStream(
                file.toFile(), false, 1 << 20, PREALLOCATED_BYTES, ByteBuffer.allocateDirect(1 << 16))) {
            for (int index = 1; index <= ENTRIES; index++) {
                byte[] content = new byte[ENTRY_BYTES + random.nextInt(ENTRY_BYTES)];
                random.nextBytes(content);
                LogEntryProto entry = LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(index)
                        .setStateMachineLogEntry(
                                StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(content)))
                        .build();
                out.write(entry);
                offsets.add(offset);
                offset += 2 + entry.getSerializedSize() + 4;
            }
        }
        offsets.add(offset);
        takeRoomAhead(file);
        return file;
    }

    /** As a killed server leaves it. */
    private static void takeRoomAhead(Path file) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.setLength(out.length() + PREALLOCATED_BYTES);
        }
    }

    private static void overwrite(Path file, long offset, byte[] bytes) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(offset);
            out.write(bytes);
        }
    }

    private static void flip(Path file, long offset) throws IOException {
        byte[] all = Files.readAllBytes(file);
        overwrite(file, offset, new byte[] {(byte) (all[(int) offset] ^ 0x10)});
    }

    private void expectDamaged(String... reported) {
        assertThatThrownBy(() -> files.repair(0))
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContainingAll(reported);
    }

    @Test
    void whatIsWholeStaysAsItIs() throws IOException {
        Path open = write("log_inprogress_41");
        byte[] before = Files.readAllBytes(open);
        write("log_1-40");
        files.repair(0);
        assertThat(open).hasBinaryContent(before);
        assertThat(before).hasSizeGreaterThan(offsets.get(ENTRIES).intValue());
    }

    @Test
    void aByteThatChangedInAnyPlaceIsNeverTakenForTheEnd() throws IOException {
        Random random = new Random(7);
        for (int round = 0; round < 200; round++) {
            Path open = write("log_inprogress_1");
            int entry = random.nextInt(ENTRIES - 1);
            long inside = round % 2 == 0 ? random.nextInt(2) : random.nextInt(ENTRY_BYTES);
            flip(open, offsets.get(entry) + inside);
            expectDamaged("log_inprogress_1", "behind " + entry + " whole entries", "expected:");
        }
    }

    @Test
    void anEntryThatThePowerCutLeftHalfWrittenIsCutOff() throws IOException {
        for (int sectors = 1; sectors <= 2; sectors++) {
            Path open = write("log_inprogress_1");
            long last = offsets.get(ENTRIES - 1);
            long written = (last / 512 + sectors) * 512;
            overwrite(open, written, new byte[(int) (offsets.get(ENTRIES) - written)]);
            files.repair(0);
            assertThat(open).hasSize(last);
            files.repair(0);
            assertThat(open).hasSize(last);
        }
    }

    @Test
    void sectorsThatWereNotWrittenInTheMiddleOfTheLastWriteEndTheLogThere() throws IOException {
        Path open = write("log_inprogress_1");
        long begun = offsets.get(30);
        long hole = (begun / 512 + 1) * 512;
        overwrite(open, hole, new byte[512]);
        files.repair(0);
        assertThat(open).hasSize(begun);
    }

    @Test
    void aFileThatWasJustMadeIsLeftToRatis() throws IOException {
        Files.write(current.resolve("log_inprogress_1"), new byte[100]);
        files.repair(0);
        Files.write(current.resolve("log_inprogress_1"), new byte[] {'R', 'a', 'f', 0, 0, 0, 0, 0, 0, 0});
        files.repair(0);
        assertThat(current.resolve("log_inprogress_1")).hasSize(10);
    }

    @Test
    void aClosedFileHoldsAllThatItsNameSays() throws IOException {
        Path closed = write("log_1-40");
        flip(closed, offsets.get(12));
        expectDamaged("log_1-40", "at byte " + offsets.get(12), "behind 12 whole entries");
        Files.move(closed, current.resolve("other"));
        write("log_1-41");
        expectDamaged("behind 40 whole entries");
    }

    @Test
    void aFileThatIsGoneIsMissed() throws IOException {
        write("log_1-40");
        write("log_inprogress_81");
        expectDamaged("entries 41 to 80 are missing");
        files.repair(80);
        assertThatThrownBy(() -> files.repair(-1)).hasMessageContaining("entries 0 to 0 are missing");
    }

    @Test
    void aLogThatEndsBeforeWhatWasConfirmedIsMissed() throws IOException {
        Path open = write("log_inprogress_1");
        files.note(40);
        files.repair(0);
        Files.write(open, new byte[0]);
        expectDamaged("entries 1 to 40 are missing");
        Files.delete(open);
        expectDamaged("entries 1 to 40 are missing");
        files.repair(40);
        Files.write(directory.resolve("reached"), new byte[3]);
        files.repair(0);
    }

    @Test
    void aLogIsDiscardedWhereItContradictsTheSnapshotOrEndsBeforeIt() throws IOException {
        write("log_1-40");
        write("log_inprogress_41");
        files.discardIfSuperseded(1, 40);
        files.discardIfSuperseded(1, 80);
        assertThat(current.toFile().list()).hasSize(2);

        files.discardIfSuperseded(2, 40);
        assertThat(current).isEmptyDirectory();

        write("log_inprogress_1");
        files.discardIfSuperseded(1, 41);
        assertThat(current).isEmptyDirectory();
    }

    @Test
    void entriesAppendedBehindAnInstalledSnapshotAreNeverDiscarded() throws IOException {
        write("log_1-40");
        write("log_inprogress_41", 300);

        files.discardIfSuperseded(300, 40);

        assertThat(current.toFile().list()).containsExactly("log_inprogress_41");
    }

    @Test
    void findsTheFilesBeyondASize() throws IOException {
        long each = Files.size(write("log_1-40"));
        write("log_41-80");
        write("log_inprogress_81");

        assertThat(files.lastIndexBeyond(each)).isEqualTo(80);
        assertThat(files.lastIndexBeyond(each + 1)).isEqualTo(40);
        assertThat(files.lastIndexBeyond(2 * each + 1)).isEqualTo(-1);
    }
}
