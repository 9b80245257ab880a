package io.surestate.manifest.dialect;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import io.surestate.api.v1.Job;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Finds the comment above a declaration of the API. Compiled descriptors have none, so it reads the packed sources. Not thread-safe. */
public final class ProtoComments {
    private static final Pattern BLOCK = Pattern.compile("(message|enum|service|oneof|extend) ([\\w.]+) \\{.*");
    private static final Pattern MEMBER = Pattern.compile("(?:rpc (\\w+)\\(|(?:[\\w.]+ )*(\\w+) = \\d).*");

    private final Map<FileDescriptor, Map<String, String>> files = new HashMap<>();

    /** Returns the comment as one line, which is empty if there is none. */
    public String of(GenericDescriptor declaration) {
        return Objects.requireNonNull(
                files.computeIfAbsent(declaration.getFile(), ProtoComments::parse)
                        .get(declaration.getFullName()),
                declaration.getFullName());
    }

    /** Returns the comment of a field, or else that of its message type. */
    public String describe(FieldDescriptor field) {
        String own = of(field);
        return own.isEmpty() && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                ? of(field.getMessageType())
                : own;
    }

    /** Returns the comment of an enum, and then a line for each value that has one. */
    public String withValues(EnumDescriptor type) {
        StringBuilder text = new StringBuilder(of(type)).append('\n');
        type.getValues().stream()
                .filter(value -> EnumNames.known(type).contains(EnumNames.shortName(value))
                        && !of(value).isEmpty())
                .forEach(value -> text.append("\n* `" + EnumNames.shortName(value) + "`: " + of(value)));
        return text.toString().strip();
    }

    private static Map<String, String> parse(FileDescriptor file) {
        Map<String, String> comments = new HashMap<>();
        Deque<String> scopes = new ArrayDeque<>(List.of(file.getPackage()));
        List<String> above = new ArrayList<>();
        for (String line : source(file).lines().map(String::strip).toList()) {
            Matcher block = BLOCK.matcher(line);
            Matcher member = MEMBER.matcher(line);
            if (line.startsWith("//")) {
                above.add(line.substring(2).strip());
                continue;
            }
            String comment = String.join(" ", above);
            above.clear();
            if (block.matches()) {
                String name = scopes.element() + "." + block.group(2);
                comments.put(name, comment);
                if (!line.endsWith("}")) {
                    // The fields of a oneof belong to its message.
                    scopes.push(block.group(1).matches("oneof|extend") ? scopes.element() : name);
                }
            } else if (member.matches()) {
                comments.put(
                        scopes.element() + "." + Objects.requireNonNullElse(member.group(1), member.group(2)), comment);
            } else if (line.equals("}")) {
                scopes.pop();
            }
        }
        return comments;
    }

    private static String source(FileDescriptor file) {
        try (InputStream in = Job.class.getResourceAsStream("/" + file.getName())) {
            return new String(Objects.requireNonNull(in, file.getName()).readAllBytes(), UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
