import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;

/** Reads the lists in {@code src/main/packages}, whose README has the format. Remembers the paths that are taken. */
final class FileLists {
    private final Path module;
    private final Path scratch;
    private final Set<String> taken = new HashSet<>();

    FileLists(Path module, Path scratch) {
        this.module = module;
        this.scratch = scratch;
    }

    /** The files of a package that no package read before has, sorted by path. */
    List<Entry> read(String name) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (String line : Files.readAllLines(module.resolve("src/main/packages/" + name + ".list"))) {
            if (line.isBlank() || line.startsWith("#")) {
                continue;
            }
            List<Entry> found = expand(line.split(" +")).stream()
                    .filter(entry -> taken.add(entry.path()))
                    .toList();
            if (found.isEmpty()) {
                throw new IllegalArgumentException(name + ".list: \"" + line + "\" adds no file");
            }
            entries.addAll(found);
        }
        entries.sort(Comparator.comparing(Entry::path));
        return entries;
    }

    private List<Entry> expand(String[] words) throws IOException {
        String path = words[1];
        Path source = module.resolve(words[2]);
        return switch (words[0]) {
            case "link" -> List.of(new Entry(Entry.Kind.LINK, path, Path.of(words[2])));
            case "gzip" -> List.of(new Entry(Entry.Kind.FILE, path, gzip(source)));
            case "tree" -> tree(path, source, words.length > 3 ? words[3] : "**");
            default -> List.of(new Entry(Entry.Kind.valueOf(words[0].toUpperCase(Locale.ROOT)), path, source));
        };
    }

    /** The files and links below a directory that match a glob, sorted. */
    static List<Entry> tree(String prefix, Path directory, String glob) throws IOException {
        PathMatcher matcher = directory.getFileSystem().getPathMatcher("glob:" + glob);
        List<Entry> entries = new ArrayList<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(file -> matcher.matches(directory.relativize(file)))
                    .sorted()
                    .toList()) {
                String path = prefix + "/" + directory.relativize(file);
                if (Files.isSymbolicLink(file)) {
                    entries.add(new Entry(Entry.Kind.LINK, path, Files.readSymbolicLink(file)));
                } else if (Files.isRegularFile(file)) {
                    entries.add(new Entry(Files.isExecutable(file) ? Entry.Kind.PROGRAM : Entry.Kind.FILE, path, file));
                }
            }
        }
        return entries;
    }

    private Path gzip(Path source) throws IOException {
        Path packed = scratch.resolve(source.getFileName() + ".gz");
        GzipParameters best = new GzipParameters();
        best.setCompressionLevel(9);
        try (OutputStream out = new GzipCompressorOutputStream(Files.newOutputStream(packed), best)) {
            Files.copy(source, out);
        }
        return packed;
    }
}
