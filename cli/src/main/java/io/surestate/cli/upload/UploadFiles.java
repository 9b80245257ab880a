package io.surestate.cli.upload;

import io.surestate.api.Names;
import io.surestate.api.limits.StagingLimits;
import io.surestate.command.output.Sizes;
import io.surestate.manifest.Quantity;
import io.surestate.manifest.Text;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jgit.ignore.IgnoreNode;

/** Lists the files of an upload: all but those that {@code .gitignore} files and {@code --exclude} leave out. Single use. */
final class UploadFiles {
    private static final Set<String> SKIPPED = Set.of(".git", ".hg", ".svn");
    private static final int GITIGNORE_BYTES_MAX = 1 << 20;
    private static final int MANY = 10_000;

    static {
        // JGit logs through SLF4J, which would complain on standard error that ssctl has no logger.
        System.getProperties().putIfAbsent("slf4j.internal.verbosity", "ERROR");
    }

    private final boolean gitignore;
    /** Those that take precedence first: the options, then the files from the innermost directory outwards. */
    private final List<Rules> rules = new ArrayList<>();

    /** The patterns of the options that have matched nothing so far, by their text. */
    private final Map<String, IgnoreNode> unmatched = new LinkedHashMap<>();

    private final List<Entry> entries = new ArrayList<>();
    private Runnable whenMany = () -> {};

    /** A file, directory or link, with its path in the upload. */
    record Entry(Path file, String name, PosixFileAttributes attributes) {}

    /** The patterns of the directory with this path in the upload. */
    private record Rules(String prefix, IgnoreNode patterns) {}

    /** @param excluded patterns as in a {@code .gitignore} at the top */
    UploadFiles(boolean gitignore, List<String> excluded) throws IOException {
        this.gitignore = gitignore;
        rules.add(new Rules("", parse(String.join("\n", excluded))));
        for (String pattern : excluded) {
            unmatched.put(pattern, parse(pattern));
        }
    }

    /** After {@link #list}: one for each option that matches none of the files that were looked at. */
    List<String> warnings() {
        return unmatched.keySet().stream()
                .map(pattern -> "--exclude " + Names.shown(pattern)
                        + " matches nothing (patterns are relative to the uploaded directory, without ./,"
                        + " and do not reach into directories that are left out)")
                .toList();
    }

    private static IgnoreNode parse(String text) throws IOException {
        IgnoreNode patterns = new IgnoreNode();
        patterns.parse(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
        return patterns;
    }

    /** Makes {@link #list} call this once it has found many files. */
    UploadFiles whenMany(Runnable action) {
        whenMany = action;
        return this;
    }

    /** Sorted by path. Links are not followed. */
    List<Entry> list(Path directory) throws IOException {
        collect(directory, "");
        return entries;
    }

    private void collect(Path directory, String prefix) throws IOException {
        rules.add(1, new Rules(prefix, parse(gitignore ? readGitignore(directory.resolve(".gitignore")) : "")));
        List<Path> files;
        try (Stream<Path> listed = Files.list(directory)) {
            files = listed.filter(file -> !SKIPPED.contains(String.valueOf(file.getFileName())))
                    .sorted()
                    .toList();
        }
        for (Path file : files) {
            Entry entry = new Entry(
                    file,
                    prefix + file.getFileName(),
                    Files.readAttributes(file, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
            unmatched
                    .values()
                    .removeIf(pattern -> pattern.checkIgnored(
                                    entry.name(), entry.attributes().isDirectory())
                            != null);
            if (!isExcluded(entry)) {
                add(entry);
            }
        }
        rules.remove(1);
    }

    private static String readGitignore(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            return "";
        }
        if (Files.size(file) > GITIGNORE_BYTES_MAX) {
            throw new IOException(
                    file + ": too large (expected: at most " + Quantity.formatBytes(GITIGNORE_BYTES_MAX) + ")");
        }
        try {
            return Text.decode(Files.readAllBytes(file));
        } catch (CharacterCodingException otherEncoding) {
            throw new IOException(file + ": not UTF-8 text (expected: a file saved as UTF-8)", otherEncoding);
        }
    }

    private boolean isExcluded(Entry entry) {
        for (Rules some : rules) {
            Boolean ignored = some.patterns()
                    .checkIgnored(
                            entry.name().substring(some.prefix().length()),
                            entry.attributes().isDirectory());
            if (ignored != null) {
                return ignored;
            }
        }
        return false;
    }

    private void add(Entry entry) throws IOException {
        if (!hasTextName(entry.file())) {
            throw new IOException(
                    Names.message("file name", entry.name(), "UTF-8, and a UTF-8 locale; rename or exclude the file"));
        }
        if (entry.attributes().isSymbolicLink() && !hasTextTarget(entry.file())) {
            throw new IOException(Names.message(
                    "link", entry.name(), "a target in UTF-8, and a UTF-8 locale; change or exclude the link"));
        }
        if (entries.size() == StagingLimits.ENTRIES_MAX) {
            throw tooLarge(
                    StagingLimits.ENTRIES_MAX + " files", largest(entries, any -> 1, count -> count + " of them"));
        }
        entries.add(entry);
        if (entries.size() == MANY) {
            whenMany.run();
        }
        if (entry.attributes().isDirectory()) {
            collect(entry.file(), entry.name() + "/");
        }
    }

    /** Java replaces the bytes that it cannot decode, and the text then names another file. */
    private static boolean hasTextName(Path file) {
        try {
            return file.resolveSibling(String.valueOf(file.getFileName())).equals(file);
        } catch (InvalidPathException notEncodable) {
            return false;
        }
    }

    private static boolean hasTextTarget(Path link) throws IOException {
        // Redundant slashes also make a name differ from its text, and do no harm.
        for (Path name : Files.readSymbolicLink(link)) {
            if (name.toString().contains("\uFFFD") && !hasTextName(name)) {
                return false;
            }
        }
        return true;
    }

    /** The refusal of an upload whose files are too large. */
    static IOException tooLarge(String limit, List<Entry> entries) {
        return tooLarge(limit, largest(entries, entry -> entry.attributes().size(), Sizes::about));
    }

    private static IOException tooLarge(String limit, String largest) {
        return new IOException("too large; " + largest + " (expected: at most " + limit
                + "; leave files out with --exclude, and keep data sets on shared storage)");
    }

    /** Names the file or directory at the top that has the most of something. */
    private static String largest(List<Entry> entries, ToLongFunction<Entry> amount, LongFunction<String> format) {
        return entries.stream()
                .collect(Collectors.groupingBy(
                        entry -> entry.name().split("/", 2)[0], TreeMap::new, Collectors.summingLong(amount)))
                .entrySet()
                .stream()
                .max(Map.Entry.comparingByValue())
                .map(top -> Names.shown(top.getKey()) + " has " + format.apply(top.getValue()))
                .orElse("");
    }
}
