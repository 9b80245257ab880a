import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.commons.compress.archivers.zip.ZipArchiveOutputStream;
import org.apache.commons.compress.archivers.zip.ZipFile;

/** Cuts RocksDB's jar, which has native libraries for 15 platforms, down to Linux with glibc on x86-64 and aarch64. */
final class LinuxRocksDb {
    private static final Set<String> KEPT = Set.of("librocksdbjni-linux64.so", "librocksdbjni-linux-aarch64.so");

    private LinuxRocksDb() {}

    /** The same entries, with a smaller copy in {@code scratch} as the source of that jar. */
    static List<Entry> replace(List<Entry> entries, Path scratch) throws IOException {
        List<Entry> result = new ArrayList<>();
        for (Entry entry : entries) {
            String name = entry.source().getFileName().toString();
            result.add(
                    name.startsWith("rocksdbjni-")
                            ? new Entry(entry.kind(), entry.path(), filter(entry.source(), scratch.resolve(name)))
                            : entry);
        }
        return result;
    }

    private static Path filter(Path jar, Path copy) throws IOException {
        try (ZipFile in = ZipFile.builder().setPath(jar).get();
                ZipArchiveOutputStream out = new ZipArchiveOutputStream(copy)) {
            if (KEPT.stream().anyMatch(name -> in.getEntry(name) == null)) {
                throw new IOException(jar + " lacks one of " + KEPT);
            }
            in.copyRawEntries(
                    out, entry -> !entry.getName().startsWith("librocksdbjni-") || KEPT.contains(entry.getName()));
        }
        return copy;
    }
}
