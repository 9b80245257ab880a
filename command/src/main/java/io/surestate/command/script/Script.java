package io.surestate.command.script;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.surestate.command.CliException;
import io.surestate.command.input.Values;
import io.surestate.manifest.NearestKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Holds a batch script and its directives.
 *
 * @param source the file's name, for messages
 * @param text has Unix line ends and no byte order mark
 */
public record Script(String source, String text) {
    public static final String SBATCH = "#SBATCH";
    public static final String SURESTATE = "#SURESTATE";
    /** One word of a command line may not be longer than 128 KiB on Linux. */
    private static final int TEXT_BYTES_MAX = 64 << 10;

    private static final Pattern SHELL_SETTING = Pattern.compile("(set|shopt)\\s+[-+][\\w\\s+-]*(#.*)?");
    private static final Pattern LOOKALIKE =
            Pattern.compile("\\h*+#?[!$]?\\h*+([A-Za-z]{3,12}):?\\h*+[-\u2013\u2014].*");

    /**
     * Holds one line of options.
     *
     * @param where file and line, for messages
     */
    public record Directive(String where, List<String> words) {}

    /** Returns whether the text is a script. That includes an sbatch script that lacks its first line, so that the error can say so. */
    public static boolean isOne(String text) {
        return Stream.of("#!", SBATCH).anyMatch(text.stripLeading()::startsWith);
    }

    public static Script of(String source, String saved) {
        String text = saved;
        // Only the first line tells how the file was saved: elsewhere a carriage return may be data.
        String first = text.lines().findFirst().orElse("");
        if (text.startsWith("\r", first.length())) {
            text = text.contains("\n") ? text.replace("\r\n", "\n") : text.replace('\r', '\n');
        }
        int bytes = text.getBytes(UTF_8).length;
        if (bytes > TEXT_BYTES_MAX) {
            throw CliException.usage(
                    source + ": " + bytes + " bytes (expected: a script of at most " + TEXT_BYTES_MAX + ")");
        }
        if (text.indexOf(0) >= 0) {
            throw CliException.usage(source + ": contains NUL (expected: text)");
        }
        if (!first.matches("#!\\s*/.*")) {
            throw Values.bad(source + ", line 1", first, "#! and the absolute path of an interpreter");
        }
        return new Script(source, text);
    }

    /** Returns the interpreter as the kernel reads it: a program, and all the rest as one argument. */
    public List<String> interpreter() {
        return List.of(
                text.lines().findFirst().orElseThrow().substring(2).strip().split("\\s+", 2));
    }

    public String fileName() {
        return source.substring(source.lastIndexOf('/') + 1);
    }

    /** Returns whether a directive of this kind counts. */
    public boolean has(String marker) {
        return header(marker).stream().anyMatch(line -> line.startsWith(marker));
    }

    /** Returns the lines before the first command. Unlike Slurm, {@code #SURESTATE} lets shell settings come first. */
    private List<String> header(String marker) {
        return text.lines()
                .takeWhile(line -> line.isBlank()
                        || line.stripLeading().startsWith("#")
                        || (marker.equals(SURESTATE)
                                && SHELL_SETTING.matcher(line).matches()))
                .toList();
    }

    /** Returns the directives that count, and warns of lines that only look like one. */
    public List<Directive> directives(String marker, Consumer<String> warnings) {
        List<String> lines = text.lines().toList();
        int headerLines = header(marker).size();
        List<Directive> directives = new ArrayList<>();
        for (int at = 1; at < lines.size(); at++) {
            String line = lines.get(at);
            String where = source + ", line " + (at + 1);
            if (at < headerLines && line.startsWith(marker)) {
                String options = line.substring(marker.length());
                if (marker.equals(SURESTATE) && options.matches("\\H.*")) {
                    throw Values.bad(where, line, "a space after " + marker);
                }
                directives.add(new Directive(where, DirectiveWords.split(where, options, marker.equals(SBATCH))));
            } else {
                whyIgnored(line, marker)
                        .ifPresent(why -> warnings.accept(where + ": ignored, because " + why + ": " + line.strip()));
            }
        }
        return directives;
    }

    private Optional<String> whyIgnored(String line, String marker) {
        for (String known : List.of(SBATCH, SURESTATE)) {
            if (line.stripLeading().startsWith(known)) {
                if (!line.startsWith(known)) {
                    return Optional.of("it is indented");
                }
                return Optional.of(
                        !known.equals(marker) && has(known)
                                ? "the " + marker + " lines apply"
                                : "it follows the first command, in line "
                                        + (header(known).size() + 1));
            }
        }
        Matcher lookalike = LOOKALIKE.matcher(line);
        // The line may be a call of sbatch, or a comment that shows one.
        if (!lookalike.matches()
                || (!line.matches("#\\w.*") && !lookalike.group(1).matches("[A-Z]{2}.*"))) {
            return Optional.empty();
        }
        String word = "#" + lookalike.group(1);
        return word.matches("#PBS|#BSUB|#SLURM")
                ? Optional.of("only " + SBATCH + " and " + SURESTATE + " lines are read")
                : NearestKey.within(2, word, List.of(SBATCH, SURESTATE))
                        .map(known -> "it does not begin with " + known);
    }
}
