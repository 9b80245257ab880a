package io.surestate.statemachine.store;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.WriteBufferManager;
import org.rocksdb.WriteOptions;

/** An open RocksDB with all its native parts, each closed once and in the right order. Memory and open files are bounded. */
final class RocksHandles implements AutoCloseable {
    private static final long CACHE_BYTES = 64L << 20;

    /** A block that is larger than its shard is read anew for each lookup, and the files of 0.6.0 have filters of several megabytes. */
    private static final int CACHE_SHARD_BITS = 1;

    private static final long WRITE_BUFFERS_BYTES = 48L << 20;
    private static final long WRITE_BUFFER_BYTES = 16L << 20;
    private static final int OPEN_FILES_MAX = 512;
    private static final int LOG_FILES_MAX = 4;
    private static final long LOG_FILE_BYTES = 4L << 20;
    /** Every snapshot copies the MANIFEST. RocksDB starts a new one at this size, or at six times a new one's if that is more. */
    private static final long MANIFEST_BYTES = 64L << 10;

    private static final int BLOCK_BYTES = 16 << 10;
    private static final double BLOOM_BITS_PER_KEY = 10;
    /** Each snapshot flushes a small file. With the default, every fourth would rewrite the live state and up to 256 MB of history. */
    private static final int FLUSHES_PER_COMPACTION = 12;

    private static final long HISTORY_FILE_BYTES = 16L << 20;
    /** The table, and the start of a node's name or the high digits of an id. */
    private static final int INSERT_HINT_BYTES = 14;

    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final List<ColumnFamilyHandle> handles = new ArrayList<>();
    private final Map<Family, ColumnFamilyHandle> families = new EnumMap<>(Family.class);
    private final Map<Family, Integer> familyIds = new EnumMap<>(Family.class);
    private final RocksDB db;
    private final WriteOptions withoutLog;

    private RocksHandles(Path directory) throws RocksDBException {
        NativeLibrary.load(Objects.requireNonNull(directory.toAbsolutePath().getParent()));
        withoutLog = owned(new WriteOptions()).setDisableWAL(true);
        try {
            db = owned(open(directory.toString()));
            handles.forEach(this::owned);
            for (Family family : Family.values()) {
                families.put(family, named(family));
                familyIds.put(family, family(family).getID());
            }
        } catch (RocksDBException failed) {
            close();
            throw failed;
        }
    }

    static RocksHandles at(Path directory) {
        try {
            return new RocksHandles(directory);
        } catch (RocksDBException failed) {
            throw new StoreException("open " + directory, failed);
        }
    }

    private ColumnFamilyHandle named(Family family) throws RocksDBException {
        for (ColumnFamilyHandle handle : handles) {
            if (family.label().equals(new String(handle.getName(), StandardCharsets.UTF_8))) {
                return handle;
            }
        }
        throw new RocksDBException("no family " + family.label());
    }

    private RocksDB open(String directory) throws RocksDBException {
        Cache cache = owned(new LRUCache(CACHE_BYTES, CACHE_SHARD_BITS));
        DBOptions options = owned(new DBOptions());
        options.setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true)
                .setAvoidFlushDuringShutdown(true)
                .setMaxOpenFiles(OPEN_FILES_MAX)
                .setMaxBackgroundJobs(2)
                .setKeepLogFileNum(LOG_FILES_MAX)
                .setMaxLogFileSize(LOG_FILE_BYTES)
                .setMaxManifestFileSize(MANIFEST_BYTES)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setWriteBufferManager(owned(new WriteBufferManager(WRITE_BUFFERS_BYTES, cache)));
        ColumnFamilyOptions familyOptions = owned(withInsertHints());
        familyOptions
                .setDisableAutoCompactions(true)
                .setLevel0FileNumCompactionTrigger(FLUSHES_PER_COMPACTION)
                .setLevel0SlowdownWritesTrigger(4 * FLUSHES_PER_COMPACTION)
                .setLevel0StopWritesTrigger(6 * FLUSHES_PER_COMPACTION)
                .setWriteBufferSize(WRITE_BUFFER_BYTES)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockCache(cache)
                        .setBlockSize(BLOCK_BYTES)
                        .setCacheIndexAndFilterBlocks(true)
                        .setFilterPolicy(owned(new BloomFilter(BLOOM_BITS_PER_KEY))));
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();

        for (Family family : Family.values()) {
            byte[] name = family.label().getBytes(StandardCharsets.UTF_8);
            descriptors.add(new ColumnFamilyDescriptor(
                    name,
                    switch (family) {
                        case HISTORY -> forHistory(familyOptions);
                        case INDEX -> inSmallFiles(familyOptions);
                        default -> familyOptions;
                    }));
        }
        return RocksDB.open(options, directory, descriptors, handles);
    }

    /** Tables grow at their end, or at the end of each node's rows, so an insert searches from the last one with its prefix. */
    private static ColumnFamilyOptions withInsertHints() {
        // The Java binding has no setter for this option.
        Properties option = new Properties();
        option.setProperty("memtable_insert_with_hint_prefix_extractor", "rocksdb.CappedPrefix." + INSERT_HINT_BYTES);
        return Objects.requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(option));
    }

    /**
     * A flushed file spans all tables, so it is rewritten once, into files of one table each. Most tables grow at their end: their files
     * then overlap no older ones, and move down the levels without being rewritten. A small first level keeps the one rewrite small.
     */
    private ColumnFamilyOptions forHistory(ColumnFamilyOptions common) {
        return inSmallFiles(common).setMaxBytesForLevelBase(HISTORY_FILE_BYTES);
    }

    /** A lookup loads the whole filter of a file, so that must be small. Partitioned filters would escape the check of a file's checksums. */
    private ColumnFamilyOptions inSmallFiles(ColumnFamilyOptions common) {
        return owned(new ColumnFamilyOptions(common))
                .setSstPartitionerFactory(owned(new SstPartitionerFixedPrefixFactory(1)))
                .setTargetFileSizeBase(HISTORY_FILE_BYTES);
    }

    /** Compactions are off after opening, so that they do not compete with recovery. */
    void enableCompactions() throws RocksDBException {
        db.enableAutoCompaction(handles);
    }

    RocksDB db() {
        return db;
    }

    ColumnFamilyHandle family(Family family) {
        return Optional.ofNullable(families.get(family)).orElseThrow();
    }

    List<ColumnFamilyHandle> families() {
        return List.copyOf(families.values());
    }

    int familyId(Family family) {
        return Objects.requireNonNull(familyIds.get(family));
    }

    WriteOptions withoutLog() {
        return withoutLog;
    }

    @Override
    public void close() {
        while (!parts.isEmpty()) {
            try {
                parts.pop().close();
            } catch (Exception failed) {
                throw new StoreException("close", failed);
            }
        }
    }

    private <P extends AutoCloseable> P owned(P part) {
        parts.push(part);
        return part;
    }
}
