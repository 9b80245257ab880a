package io.surestate.dist;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a document shows to be typed: a changed document is a changed test.
 *
 * @param blocks between fences, in their order
 */
record Document(List<String> blocks) {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```\\w*\\n(.*?)^```$");

    /** @param files below the source directory; read as one document */
    static Document of(String... files) {
        try {
            StringBuilder text = new StringBuilder();
            for (String file : files) {
                text.append(Files.readString(Shell.source().resolve(file)));
            }
            return new Document(BLOCK.matcher(text)
                    .results()
                    .map((MatchResult block) -> block.group(1))
                    .toList());
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /** Those after a prompt: {@code $} for anybody, {@code #} for root. */
    List<String> commands(char prompt) {
        return blocks.stream()
                .flatMap(String::lines)
                .filter(line -> line.startsWith(prompt + " "))
                .map(line -> line.substring(2))
                .toList();
    }

    /** What is shown below each of the {@link #commands}, in the same order. */
    List<String> outputs(char prompt) {
        Pattern command = Pattern.compile("(?m)^" + Pattern.quote(prompt + " ") + ".*\\n");
        return blocks.stream()
                .flatMap(block -> Stream.of(command.split(block, -1)).skip(1))
                .toList();
    }

    /** The block that begins so. */
    String block(String beginning) {
        return blocks.stream()
                .filter(block -> block.startsWith(beginning))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no block begins with " + beginning));
    }
}
