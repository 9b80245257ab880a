package io.surestate.statemachine.store;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * Checks the files of a RocksDB checkpoint against RocksDB's own checksums. Those were computed in memory, so they also
 * show damage that is older than a snapshot's manifest.
 */
final class RocksFiles {
    private static final String TABLE = ".sst";
    /** With a limit, opening a database does not open all its tables. */
    private static final int OPEN_FILES_MAX = 32;

    private RocksFiles() {}

    /**
     * Does nothing where the directory holds the checkpoint of another store.
     *
     * @param names of the files to read whole
     * @throws DamagedFileException naming the first damaged file
     */
    static void check(Path directory, Collection<String> names) throws IOException {
        if (!Files.exists(directory.resolve("CURRENT"))) {
            return;
        }
        Path reading = directory;
        try (Options options = new Options()) {
            for (String name : names) {
                if (name.endsWith(TABLE)) {
                    reading = directory.resolve(name);
                    try (SstFileReader table = new SstFileReader(options)) {
                        table.open(reading.toString());
                        table.verifyChecksum();
                    }
                }
            }
            reading = directory;
            requireAllTablesListed(directory);
        } catch (RocksDBException failed) {
            // A damaged version or name is reported as unsupported or missing, not as corruption.
            if (failed.getStatus() != null && failed.getStatus().getCode() == Status.Code.IOError) {
                throw new IOException(reading + ": " + failed.getMessage(), failed);
            }
            throw new DamagedFileException(reading + ": " + failed.getMessage());
        }
    }

    /** RocksDB verifies its MANIFEST as it opens, but skips a last record whose length is damaged. */
    private static void requireAllTablesListed(Path directory) throws RocksDBException, IOException {
        Set<String> listed = tables(liveFiles(directory).stream().map(Path::of));
        try (Stream<Path> files = Files.list(directory)) {
            Set<String> present = tables(files);
            if (!listed.equals(present)) {
                throw new DamagedFileException(
                        directory + ": MANIFEST lists " + listed.size() + " tables, " + present.size() + " are there");
            }
        }
    }

    private static Set<String> tables(Stream<Path> files) {
        return files.map(file -> file.getFileName().toString())
                .filter(name -> name.endsWith(TABLE))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<String> liveFiles(Path directory) throws RocksDBException {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (DBOptions options = new DBOptions();
                ColumnFamilyOptions familyOptions = new ColumnFamilyOptions()) {
            options.setMaxOpenFiles(OPEN_FILES_MAX).setSkipStatsUpdateOnDbOpen(true);
            List<ColumnFamilyDescriptor> families = Arrays.stream(Family.values())
                    .map(family -> family.label().getBytes(StandardCharsets.UTF_8))
                    .map(name -> new ColumnFamilyDescriptor(name, familyOptions))
                    .toList();
            try (RocksDB db = RocksDB.openReadOnly(options, directory.toString(), families, handles)) {
                return db.getLiveFiles(false).files;
            }
        }
    }
}
