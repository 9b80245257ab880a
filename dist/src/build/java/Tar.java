import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;

/** Writes the tar archive. */
final class Tar {
    private Tar() {}

    static Path write(Release release, List<Entry> entries) throws IOException {
        Path archive = release.output("surestate-" + release.version() + "-linux.tar.gz");
        GzipParameters fast = new GzipParameters();
        fast.setCompressionLevel(1);
        fast.setBufferSize(1 << 16);
        try (TarArchiveOutputStream tar = new TarArchiveOutputStream(
                new GzipCompressorOutputStream(new BufferedOutputStream(Files.newOutputStream(archive)), fast))) {
            tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
            Set<Path> directories = new HashSet<>();
            for (Entry entry : entries) {
                Path path = Path.of(entry.path());
                for (int depth = 1; depth < path.getNameCount(); depth++) {
                    if (directories.add(path.subpath(0, depth))) {
                        tar.putArchiveEntry(
                                header(release, path.subpath(0, depth) + "/", TarArchiveEntry.LF_DIR, 0755));
                        tar.closeArchiveEntry();
                    }
                }
                add(release, entry, tar);
            }
        }
        return archive;
    }

    private static void add(Release release, Entry entry, TarArchiveOutputStream tar) throws IOException {
        if (entry.kind() == Entry.Kind.LINK) {
            TarArchiveEntry header = header(release, entry.path(), TarArchiveEntry.LF_SYMLINK, entry.kind().mode);
            header.setLinkName(entry.source().toString());
            tar.putArchiveEntry(header);
        } else {
            TarArchiveEntry header = header(release, entry.path(), TarArchiveEntry.LF_NORMAL, entry.kind().mode);
            header.setSize(Files.size(entry.source()));
            tar.putArchiveEntry(header);
            Files.copy(entry.source(), tar);
        }
        tar.closeArchiveEntry();
    }

    private static TarArchiveEntry header(Release release, String name, byte type, int mode) {
        TarArchiveEntry header = new TarArchiveEntry(name, type);
        header.setNames("root", "root");
        header.setMode(mode);
        header.setModTime(release.time().toEpochMilli());
        return header;
    }
}
