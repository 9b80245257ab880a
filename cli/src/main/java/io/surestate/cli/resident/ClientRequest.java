package io.surestate.cli.resident;

import io.surestate.command.Account;
import io.surestate.command.RawText;
import io.surestate.command.StandardInput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A command line that a client passes on, with what it says of its process. None of this is verified, so it decides only
 * what the client could decide in a JVM of its own.
 *
 * @param mounts names its mount namespace
 * @param step says that it is the thin srun of a batch job, whose arguments and variables are {@link RawText}
 */
record ClientRequest(
        Account account,
        Path directory,
        StandardInput input,
        String mounts,
        List<String> arguments,
        Map<String, String> environment,
        boolean step) {
    private static final int FACTS = 7;
    private static final int WORDS_MAX = 100_000;

    /**
     * Takes the uid, the account's name and home, the directory, the kind of input, the mount namespace, the number of
     * arguments, the arguments, and the name and value of each variable, separated by NUL. Throws for bytes that a JVM of
     * the client's own might decode differently.
     */
    static ClientRequest parse(ByteBuffer payload, boolean step) throws IOException {
        String text = step
                ? RawText.decode(payload)
                : StandardCharsets.UTF_8.decode(payload).toString();
        List<String> words = List.of(text.split("\0", WORDS_MAX));
        if (words.size() == WORDS_MAX) {
            throw new IOException("too many arguments and variables");
        }
        try {
            int end = FACTS + Integer.parseInt(words.get(FACTS - 1));
            List<String> arguments = words.subList(FACTS, end);
            Map<String, String> environment = new HashMap<>();
            for (int i = end; i < words.size(); i += 2) {
                environment.put(words.get(i), words.get(i + 1));
            }
            if (step
                    && !(arguments.subList(0, 2).equals(List.of("slurm", "srun"))
                            && environment.containsKey("SURESTATE_HOSTFILE"))) {
                throw new IOException("no step");
            }
            if (!step && !text.chars().allMatch(letter -> letter < 0x80) && !usesUtf8(environment)) {
                throw new IOException("another encoding");
            }
            return new ClientRequest(
                    new Account(Long.parseLong(words.get(0)), words.get(1), Path.of(words.get(2))),
                    Path.of(words.get(3)),
                    StandardInput.valueOf(words.get(4)),
                    words.get(5),
                    arguments,
                    environment,
                    step);
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            throw new IOException("malformed request", malformed);
        }
    }

    /** The launcher gives UTF-8 to a JVM whose locale has only ASCII. */
    private static boolean usesUtf8(Map<String, String> environment) {
        return "UTF-8".equals(System.getProperty("native.encoding"))
                && Stream.of("LC_ALL", "LC_CTYPE", "LANG")
                        .map(name -> environment.getOrDefault(name, ""))
                        .filter(locale -> !locale.isEmpty())
                        .limit(1)
                        .allMatch(locale -> locale.matches("(?i)C|POSIX|.*UTF-?8.*"));
    }

    /** Returns empty if only the C library can interpret {@code TZ}. A step uses no local times. */
    Optional<ZoneId> zone() {
        String name = environment.getOrDefault("TZ", "").replaceFirst("^:?(posix/)?", "");
        if (step || name.isEmpty() || name.equals("/etc/localtime")) {
            return Optional.of(ZoneId.systemDefault());
        }
        return ZoneId.getAvailableZoneIds().contains(name) ? Optional.of(ZoneId.of(name)) : Optional.empty();
    }

    /** The command line library would read such a file itself. */
    boolean hasArgumentFile() {
        return arguments.stream().anyMatch(word -> word.startsWith("@"));
    }

    /** Leaves out the environment, which may hold a token. */
    @Override
    public String toString() {
        return "ClientRequest[" + account.name() + "]";
    }
}
