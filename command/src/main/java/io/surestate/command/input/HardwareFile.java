package io.surestate.command.input;

import io.surestate.api.Names;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.limits.FileLimits;
import io.surestate.api.v1.Node;
import io.surestate.command.CliException;
import io.surestate.manifest.Text;
import io.surestate.manifest.hardware.Hardware;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HardwareFormat;
import io.surestate.manifest.hardware.HardwareSource;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Reads a hardware file named on the command line. Immutable.
 *
 * @param file is {@code -} for standard input
 * @param model is the device model if the file omits it, or empty if it is unknown
 * @param name names the node of a single-node file; if it is empty, the file's content or name does
 */
public record HardwareFile(String file, HardwareFormat format, String model, String name) {
    private static final String STANDARD_INPUT = "-";

    /** Returns nodes with unique, non-empty names. */
    public Hardware read(InputStream in) {
        HardwareSource source = source(in);
        Hardware read = format.read(source);
        if (!name.isEmpty()) {
            if (read.nodes().size() != 1) {
                throw CliException.usage("--name: " + name + " (expected: not given, the file describes "
                        + read.nodes().size() + " nodes)");
            }
            check("--name", name);
            return new Hardware(List.of(named(read.nodes().get(0), name)), read.notes());
        }
        List<Node> nodes = read.nodes().stream()
                .map(node -> node.getName().isEmpty() ? named(node, nameOfFile()) : node)
                .toList();
        nodes.forEach(node -> check("name", node.getName()));
        if (nodes.stream().map(Node::getName).distinct().count() != nodes.size()) {
            throw new HardwareException(source.name() + ": duplicate node name (expected: unique names)");
        }
        return new Hardware(nodes, read.notes());
    }

    /** Returns the text, unparsed. */
    public HardwareSource source(InputStream in) {
        String source = file.equals(STANDARD_INPUT) ? "standard input" : file;
        return new HardwareSource(source, text(source, in), model, path -> included(file, path));
    }

    /** Reads an included file only if it is a regular one, since opening a pipe could block forever. */
    private Optional<HardwareSource> included(String including, String path) {
        try {
            Path target = Path.of(including).resolveSibling(path);
            if (!Files.isRegularFile(target)) {
                return Optional.empty();
            }
            String source = target.toString();
            try (InputStream in = Files.newInputStream(target)) {
                return Optional.of(
                        new HardwareSource(source, decode(source, in), model, next -> included(source, next)));
            }
        } catch (IOException | InvalidPathException unreadable) {
            return Optional.empty();
        }
    }

    private static void check(String field, String name) {
        Names.subdomainProblem(field, name).ifPresent(problem -> {
            throw CliException.usage(problem);
        });
    }

    private static Node named(Node node, String name) {
        return node.toBuilder().setName(name).build();
    }

    /** Derives a valid node name from the file's base name. */
    private String nameOfFile() {
        Path last = file.equals(STANDARD_INPUT) ? null : Path.of(file).getFileName();
        String plain = last == null ? "" : last.toString().replaceFirst("\\.[A-Za-z0-9]+$", "");
        String label =
                plain.toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", "-").replaceAll("^-+", "");
        String cut = label.substring(0, Math.min(ApiLimits.LABEL_CHARS_MAX, label.length()))
                .replaceAll("-+$", "");
        return cut.isEmpty() ? "node" : cut;
    }

    private String text(String source, InputStream in) {
        if (file.equals(STANDARD_INPUT)) {
            return decode(source, in);
        }
        try (InputStream opened = Files.newInputStream(Path.of(file))) {
            return decode(source, opened);
        } catch (NoSuchFileException missing) {
            throw CliException.usage(file + ": no such file (expected: " + format.word() + ")");
        } catch (IOException unreadable) {
            throw CliException.usage(file + ": cannot be read: " + unreadable.getMessage());
        }
    }

    private String decode(String source, InputStream in) {
        try {
            byte[] bytes = in.readNBytes(FileLimits.HARDWARE_FILE_BYTES_MAX + 1);
            if (bytes.length > FileLimits.HARDWARE_FILE_BYTES_MAX) {
                throw new HardwareException(
                        source + ": too large (expected: at most " + FileLimits.HARDWARE_FILE_BYTES_MAX + " bytes)");
            }
            return Text.decode(bytes);
        } catch (CharacterCodingException notText) {
            throw new HardwareException(source + ": not UTF-8 text (expected: " + format.word() + ")");
        } catch (IOException unreadable) {
            throw CliException.usage(source + ": cannot be read: " + unreadable.getMessage());
        }
    }
}
