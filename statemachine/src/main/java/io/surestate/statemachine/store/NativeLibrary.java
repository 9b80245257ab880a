package io.surestate.statemachine.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.zip.CRC32;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads RocksDB's native library from a copy beside the database. RocksDB's own loader unpacks it at each start, under a
 * new name in the temporary directory, where each killed process leaves one behind.
 */
public final class NativeLibrary {
    private static boolean loaded;

    private NativeLibrary() {}

    /** Does nothing the second time. Call it before a snapshot is verified. */
    public static synchronized void load(Path directory) {
        if (loaded) {
            return;
        }
        URL packed = RocksDB.class.getResource("/" + Environment.getJniLibraryFileName("rocksdb"));
        if (packed == null) {
            // It knows fallbacks, and names the platform if there is none.
            RocksDB.loadLibrary();
        } else {
            unpack(packed, directory.resolve(Environment.getJniLibraryFileName("rocksdbjni")));
            RocksDB.loadLibrary(List.of(directory.toString()));
        }
        loaded = true;
    }

    /** Keeps a copy that has the checksum of the jar's entry. */
    static void unpack(URL packed, Path copy) {
        try {
            if (Files.isRegularFile(copy) && packed.openConnection() instanceof JarURLConnection jar) {
                JarEntry entry = jar.getJarEntry();
                CRC32 crc = new CRC32();
                DiskFiles.read(copy, crc::update);
                if (entry.getSize() == Files.size(copy) && entry.getCrc() == crc.getValue()) {
                    return;
                }
            }
            try (InputStream in = packed.openStream()) {
                Files.copy(in, copy, StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (IOException cannotUnpack) {
            throw new UncheckedIOException(cannotUnpack);
        }
    }
}
