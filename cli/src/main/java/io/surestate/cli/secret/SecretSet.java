package io.surestate.cli.secret;

import com.google.protobuf.ByteString;
import io.surestate.api.Names;
import io.surestate.api.SecretRefs;
import io.surestate.api.limits.SecretLimits;
import io.surestate.api.v1.SecretValue;
import io.surestate.api.v1.SecretsGrpc;
import io.surestate.api.v1.SetSecretRequest;
import io.surestate.command.CliContext;
import io.surestate.command.CliException;
import io.surestate.command.ExitCode;
import io.surestate.command.connect.ClusterCommand;
import io.surestate.command.connect.Connection;
import io.surestate.command.connect.Session;
import io.surestate.command.input.RequestIdOption;
import io.surestate.manifest.Quantity;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Creates or replaces a secret ({@code ssctl secret set}). */
@Command(
        description =
                "Create a secret, or replace all of its keys. Without options, the value is read from standard input.",
        footer = {
            "",
            "Examples:",
            "  ssctl secret set hf-token < token.txt",
            "  ssctl secret set hf-token --from-env HF_TOKEN",
            "  ssctl secret set tls --from-file cert=client.pem --from-file key=client.key"
        })
public final class SecretSet extends ClusterCommand {
    @Parameters(index = "0", paramLabel = "NAME", description = "Name of the secret in your tenant.")
    private String name = "";

    /** Only to refuse them without showing them. */
    @Parameters(index = "1..*", hidden = true)
    private List<String> others = List.of();

    @Option(
            names = "--from-file",
            paramLabel = "[KEY=]FILE",
            description = "Take a key's value from a file; may be repeated. KEY defaults to value.")
    private List<String> files = List.of();

    @Option(
            names = "--from-env",
            paramLabel = "[KEY=]VARIABLE",
            description = "Take a key's value from an environment variable; may be repeated.")
    private List<String> variables = List.of();

    @Mixin
    private final RequestIdOption mutation = new RequestIdOption();

    public SecretSet(CliContext context, Connection connection) {
        super(context, connection);
    }

    @Override
    protected int execute(Session session) {
        if (!others.isEmpty() || name.contains("=")) {
            throw CliException.usage("value: given as an argument, which other users can see "
                    + "(expected: on standard input, --from-file or --from-env)");
        }
        Names.subdomainProblem("NAME", name).ifPresent(problem -> {
            throw CliException.usage(problem);
        });
        SetSecretRequest.Builder request = SetSecretRequest.newBuilder().setName(name);
        files.forEach(option -> request.addValues(value("--from-file", option, SecretSet::ofFile)));
        variables.forEach(option -> request.addValues(value("--from-env", option, this::ofVariable)));
        if (request.getValuesCount() == 0) {
            request.addValuesBuilder().setKey(SecretRefs.DEFAULT_KEY).setValue(ofInput());
        }
        request.setHeader(session.header(mutation.requestId()));
        boolean created =
                session.call(SecretsGrpc.getSetSecretMethod(), request.build()).getCreated();
        context.out().println("secret " + name + (created ? " created" : " updated"));
        return ExitCode.DONE;
    }

    private static SecretValue value(String flag, String option, Function<String, ByteString> source) {
        int equals = option.indexOf('=');
        String key = equals < 0 ? SecretRefs.DEFAULT_KEY : option.substring(0, equals);
        SecretRefs.keyProblem(flag + " KEY", key).ifPresent(problem -> {
            throw CliException.usage(problem);
        });
        return SecretValue.newBuilder()
                .setKey(key)
                .setValue(source.apply(option.substring(equals + 1)))
                .build();
    }

    private static ByteString ofFile(String file) {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            return read("--from-file", in);
        } catch (IOException unreadable) {
            throw CliException.usage(Names.message("--from-file", file, "a file that you can read"));
        }
    }

    /** The name is not shown: it may be the value, expanded by mistake. */
    private ByteString ofVariable(String variable) {
        String value = context.environment().get(variable);
        if (value == null) {
            throw CliException.usage("--from-env: no such variable (expected: the name of an exported one, without $)");
        }
        return ByteString.copyFromUtf8(value);
    }

    /** A single line loses its line ending, which echo and editors add. */
    private ByteString ofInput() {
        ByteString value;
        try {
            value = context.interactive() ? prompt() : read("standard input", context.in());
        } catch (IOException unreadable) {
            throw CliException.usage("standard input: " + unreadable.getMessage() + " (expected: the value)");
        }
        if (value.isValidUtf8() && value.toStringUtf8().matches("[^\\r\\n\\x00]*\\r?\\n")) {
            value = ByteString.copyFromUtf8(value.toStringUtf8().replaceAll("[\\r\\n]", ""));
        }
        if (value.isEmpty()) {
            throw CliException.usage("standard input: empty (expected: the value, or --from-file or --from-env)");
        }
        return value;
    }

    @SuppressWarnings("SystemConsoleNull") // It is null without a terminal before JDK 22.
    private ByteString prompt() throws IOException {
        Console console = System.console();
        if (console == null) {
            return read("standard input", context.in());
        }
        char[] typed = console.readPassword("Value of %s: ", name);
        return typed == null ? ByteString.EMPTY : ByteString.copyFromUtf8(new String(typed));
    }

    private static ByteString read(String source, InputStream in) throws IOException {
        byte[] value = in.readNBytes(SecretLimits.SECRET_BYTES_MAX + 1);
        if (value.length > SecretLimits.SECRET_BYTES_MAX) {
            throw CliException.usage(source + ": too large (expected: at most "
                    + Quantity.formatBytes(SecretLimits.SECRET_BYTES_MAX) + ")");
        }
        return ByteString.copyFrom(value);
    }
}
