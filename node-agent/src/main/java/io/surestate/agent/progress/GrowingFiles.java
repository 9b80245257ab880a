package io.surestate.agent.progress;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Reads what is added to files, which may be renamed or truncated meanwhile. Not thread-safe; may block. */
final class GrowingFiles {
    private static final int FILES_MAX = 1_024;
    private static final int UNFINISHED_CHARS_MAX = 1_024;

    /** By file key, the one that was seen longest ago first. */
    private final Map<Object, Position> positions = new LinkedHashMap<>();

    /** @param unfinished the end of the last line, if that has no line break yet */
    private record Position(long offset, String unfinished) {
        static final Position START = new Position(0, "");
    }

    interface Reader {
        /** Returns at most so many bytes. */
        byte[] read(long offset, int length) throws IOException;
    }

    /** A regular file, as it was a moment ago. */
    record Source(BasicFileAttributes attributes, Reader reader) {
        /** The directory may be the job's, so no link is followed. Opened for writing too, a pipe in the file's place does not block. */
        static Optional<Source> at(Path file) {
            try {
                return Optional.of(Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS))
                        .filter(BasicFileAttributes::isRegularFile)
                        .map(attributes -> new Source(
                                attributes,
                                (offset, length) -> readAndClose(
                                        FileChannel.open(
                                                file,
                                                StandardOpenOption.READ,
                                                StandardOpenOption.WRITE,
                                                LinkOption.NOFOLLOW_LINKS),
                                        offset,
                                        length)));
            } catch (IOException absent) {
                return Optional.empty();
            }
        }
    }

    /**
     * What was added.
     *
     * @param texts one for each file; a line that has grown is given from its start
     * @param unread whether there was more, which was too much or could not be read
     */
    record Growth(List<String> texts, boolean unread) {}

    /** Returns what was added since the call before, up to so many bytes. */
    Growth read(List<Source> files, long bytesMax) {
        List<String> texts = new ArrayList<>();
        boolean unread = false;
        long room = bytesMax;
        for (Source file : files) {
            Object key = file.attributes().fileKey();
            long size = file.attributes().size();
            Position known = Objects.requireNonNullElse(positions.remove(key), Position.START);
            Position from = known.offset() <= size ? known : Position.START;
            long added = size - from.offset();
            Position next = from;
            if (added > 0) {
                Optional<String> text = added <= room ? text(file, from, (int) added) : Optional.empty();
                text.ifPresent(texts::add);
                unread |= text.isEmpty();
                room -= text.isPresent() ? added : 0;
                next = new Position(size, text.map(GrowingFiles::unfinished).orElse(""));
            }
            positions.put(key, next);
            if (positions.size() > FILES_MAX) {
                positions.remove(positions.keySet().iterator().next());
            }
        }
        return new Growth(texts, unread);
    }

    private static Optional<String> text(Source file, Position from, int length) {
        try {
            byte[] bytes = file.reader().read(from.offset(), length);
            return bytes.length < length
                    ? Optional.empty()
                    : Optional.of(from.unfinished() + new String(bytes, StandardCharsets.UTF_8));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }

    static byte[] readAndClose(FileChannel channel, long offset, int length) throws IOException {
        try (channel) {
            ByteBuffer bytes = ByteBuffer.allocate(length);
            return Arrays.copyOf(bytes.array(), Math.max(0, channel.read(bytes, offset)));
        }
    }

    private static String unfinished(String text) {
        int start = 1 + Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r'));
        return text.substring(Math.max(start, text.length() - UNFINISHED_CHARS_MAX));
    }
}
