package io.surestate.cli.job.submit;

import io.surestate.api.Names;
import io.surestate.api.v1.SecretRef;
import io.surestate.command.CliException;
import java.util.List;
import java.util.Locale;

/** Reads the value of {@code --secret}. */
final class SecretOption {
    static final String SYNTAX = "NAME[,key=KEY][,env=VARIABLE|,path=FILE]";

    private SecretOption() {}

    /** Without env and path, the variable is the name in capitals. */
    static SecretRef parse(String text) {
        List<String> parts = List.of(text.split(",", -1));
        if (Names.subdomainProblem("--secret", parts.get(0)).isPresent()) {
            throw invalid();
        }
        SecretRef.Builder reference = SecretRef.newBuilder().setName(parts.get(0));
        for (String part : parts.subList(1, parts.size())) {
            String value = part.substring(part.indexOf('=') + 1);
            switch (value.isEmpty() ? "" : part.substring(0, part.indexOf('=') + 1)) {
                case "key=" -> reference.setKey(value);
                case "env=" -> reference.setEnv(value);
                case "path=" -> reference.setPath(value);
                default -> throw invalid();
            }
        }
        if (reference.getEnv().isEmpty() && reference.getPath().isEmpty()) {
            reference.setEnv(reference.getName().toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"));
        }
        return reference.build();
    }

    /** The text is not shown: it may hold a value. */
    private static CliException invalid() {
        return CliException.usage("--secret: invalid (expected: " + SYNTAX + ", with a NAME of ssctl secret list)");
    }
}
