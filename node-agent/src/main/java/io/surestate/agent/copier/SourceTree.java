package io.surestate.agent.copier;

import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Walks the source of a data set in the order of its names, and says what each entry becomes in a copy. It opens each entry through its
 * open directory and follows no link unchecked, so that no rename can lead it to a path that is refused. Not thread-safe.
 */
final class SourceTree {
    private static final int PATH_BYTES_MAX = 4095;

    private final SourceFiles files;
    private final Request request;
    /** Maps the real path of each directory that is copied whole to its path in the copy. */
    private final Map<String, String> places = new HashMap<>();

    private final Map<String, String> firstNames = new HashMap<>();
    private String top = "";
    private String at = "";
    private long entries;

    /** @param refused maps real paths to a reason, which is empty for one that is allowed below a refused one */
    record Request(String path, long entriesMax, int depthMax, Map<String, String> refused) {}

    interface Visitor {
        void visit(Entry entry) throws IOException;

        /** Follows the entries of a directory. */
        default void leave(Entry directory) throws IOException {}

        /** Takes over a descriptor that the entries so far may use. */
        default void release(int descriptor) throws IOException {
            Syscall.CLOSE.run(descriptor);
        }

        /** Returns whether it needs a status that is not from a client's cache. */
        default boolean isFresh() {
            return false;
        }
    }

    SourceTree(SourceFiles files, Request request) {
        this.files = files;
        this.request = request;
    }

    /** Returns the path below the top that the work has reached. */
    String at() {
        return at;
    }

    void at(String path) {
        at = path;
    }

    /** A single file gets a directory around it. */
    void walk(Visitor visitor) throws IOException {
        places.clear();
        firstNames.clear();
        entries = 0;
        at = "";
        Entry.Place place = resolve(files.follow(Syscall.AT_FDCWD, request.path()));
        top = place.real();
        Status status = files.status(place.parent(), place.name(), false);
        if (status.type() == Status.DIRECTORY) {
            visit(visitor, place, "", 0);
        } else {
            Entry around = new Entry(Entry.Kind.DIRECTORY, "", place, status, "");
            visitor.visit(around);
            visit(visitor, place, request.path().substring(request.path().lastIndexOf('/') + 1), 0);
            visitor.leave(around);
        }
        visitor.release(place.parent());
    }

    /** Takes the result of {@link SourceFiles#follow}, and returns where it has led. */
    private Entry.Place resolve(long followed) throws IOException {
        int target = (int) Syscall.checked(followed);
        String real = files.readLink(Syscall.AT_FDCWD, "/proc/thread-self/fd/" + target)
                .replaceFirst("^/\\z", "");
        String reason =
                nearest(request.refused(), real).map(request.refused()::get).orElse("");
        require(reason.isEmpty(), reason);

        // A link into /proc can lead to the mounts of another process, where the same path means another file.
        List<String> names =
                real.isEmpty() ? List.of(".") : List.of(real.substring(1).split("/", -1));
        int parent = files.openDirectory(Syscall.AT_FDCWD, "/");
        for (String name : names.subList(0, names.size() - 1)) {
            int inner = files.openDirectory(parent, name);
            Syscall.CLOSE.run(parent);
            parent = inner;
        }
        Status found = files.status(parent, names.getLast(), false);
        require(
                found.identity().equals(files.status(target, "", false).identity()),
                "replaced, or among the mounts of another process (expected: a file of the node)");
        require(
                found.type() == Status.DIRECTORY || found.type() == Status.FILE,
                "a special file (expected: a file or a directory)");
        Syscall.CLOSE.run(target);
        return new Entry.Place(parent, names.getLast(), real, 0);
    }

    /** Returns the longest key that is this path or lies above it. */
    private static Optional<String> nearest(Map<String, String> paths, String path) {
        String above = path;
        while (!paths.containsKey(above) && above.contains("/")) {
            above = above.substring(0, above.lastIndexOf('/'));
        }
        return Optional.of(above).filter(paths::containsKey);
    }

    private void visit(Visitor visitor, Entry.Place place, String path, int depth) throws IOException {
        at = depth == 0 ? at : path;
        String reason = request.refused().getOrDefault(place.real(), "");
        require(reason.isEmpty(), reason);
        requireRoom(1);
        entries++;
        if (path.length() > PATH_BYTES_MAX) {
            throw new IOException(
                    "too long (expected: a path of at most " + PATH_BYTES_MAX + " bytes in the data set)");
        }
        Status status = files.status(place.parent(), place.name(), visitor.isFresh());
        Entry entry = new Entry(Entry.Kind.DIRECTORY, path, place, status, "");
        switch (status.type()) {
            case Status.LINK -> visitLink(visitor, entry, depth);
            case Status.DIRECTORY -> visitDirectory(visitor, entry, depth);
            case Status.CHARACTER_DEVICE, Status.BLOCK_DEVICE -> {}
            default -> visitFile(visitor, entry);
        }
    }

    private void requireRoom(long further) throws IOException {
        if (entries + further > request.entriesMax()) {
            throw new IOException("too many files (expected: at most " + request.entriesMax() + ")");
        }
    }

    private void visitFile(Visitor visitor, Entry entry) throws IOException {
        Status status = entry.status();
        String key = status.names() > 1 ? status.identity() : entry.place().real();
        String first = firstNames.getOrDefault(key, "");
        if (status.names() > 1 || entry.place().height() == 0) {
            firstNames.putIfAbsent(key, entry.path());
        }
        Entry.Kind own = status.type() == Status.FILE ? Entry.Kind.FILE : Entry.Kind.SPECIAL;
        visitor.visit(
                new Entry(first.isEmpty() ? own : Entry.Kind.HARD_LINK, entry.path(), entry.place(), status, first));
    }

    private void visitDirectory(Visitor visitor, Entry entry, int depth) throws IOException {
        Entry.Place place = entry.place();
        String copied = places.get(place.real());
        if (copied != null) {
            linkTo(visitor, entry, depth, copied);
            return;
        }
        require(depth < request.depthMax(), "too deep (expected: at most " + request.depthMax() + " directories)");
        if (place.height() == 0) {
            places.put(place.real(), entry.path());
        }
        int directory = files.openDirectory(place.parent(), place.name());
        List<String> names = files.list(directory, request.entriesMax() - entries);
        requireRoom(names.size());
        visitor.visit(entry);
        String prefix = depth == 0 ? "" : entry.path() + "/";
        for (String name : names) {
            visit(
                    visitor,
                    new Entry.Place(directory, name, place.real() + "/" + name, place.height() + 1),
                    prefix + name,
                    depth + 1);
        }
        at = entry.path();
        visitor.leave(entry);
        visitor.release(directory);
    }

    /** A link keeps its text if that means the same in the copy. Any other is replaced by what it leads to, or by a link to that in the copy. */
    private void visitLink(Visitor visitor, Entry entry, int depth) throws IOException {
        Entry.Place link = entry.place();
        SourceFiles.requireUnchanged(link.height() > 0);
        String text = files.readLink(link.parent(), link.name());
        List<String> steps = Stream.of(text.split("/", -1))
                .filter(step -> !step.isEmpty() && !step.equals("."))
                .toList();
        int climbs = Collections.frequency(steps, "..");
        if (!text.startsWith("/") && climbs < link.height() && steps.lastIndexOf("..") == climbs - 1) {
            visitor.visit(new Entry(Entry.Kind.LINK, entry.path(), link, entry.status(), text));
            return;
        }
        long followed = files.follow(link.parent(), link.name());
        require(followed != -Syscall.ENOENT, "a link out of the data set that leads nowhere (expected: a file there)");
        Entry.Place target = resolve(followed);
        Optional<String> within = nearest(places, target.real());
        if (within.isPresent()) {
            linkTo(
                    visitor,
                    entry,
                    depth,
                    places.get(within.get())
                            + target.real().substring(within.get().length()));
        } else {
            require(
                    !top.startsWith(target.real() + "/"),
                    "a link to a directory above the data set (expected: no loop of links)");
            visit(visitor, target, entry.path(), depth);
        }
        visitor.release(target.parent());
    }

    private static void linkTo(Visitor visitor, Entry entry, int depth, String path) throws IOException {
        String text = "../".repeat(depth - 1) + (path.startsWith("/") ? path.substring(1) : path);
        visitor.visit(
                new Entry(Entry.Kind.LINK, entry.path(), entry.place(), entry.status(), text.isEmpty() ? "." : text));
    }

    private static void require(boolean holds, String problem) throws IOException {
        if (!holds) {
            throw new IOException(problem);
        }
    }
}
