package io.surestate.api.step;

import io.surestate.api.StepProtocol;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Defines how srun reaches the agent that owns its steps. {@code ssctl-srun.pl} repeats these words, and either side may be of another
 * release, so they must not change.
 *
 * <p>An srun chooses a random <em>ticket</em>, and locks that byte of {@link #LOCK_FILE} for as long as it lives. Each request and each
 * answer is one line, and a request starts with the ticket.
 */
public final class OwnerProtocol {
    /** This socket and the next file are in the task's own directory. */
    public static final String SOCKET = ".surestate-owner";

    public static final String LOCK_FILE = ".surestate-sruns";
    public static final long TICKET_MAX = 1L << 48;

    /** This variable passes the ticket from the thin client to the JVM that replaces it. */
    public static final String TICKET_VARIABLE = "SURESTATE_SRUN_TICKET";

    /** This request is answered with the directory of the command service's socket, or with an empty line. */
    public static final String SERVICE = "service";

    /** This request has the seconds for which the step may wait, or -1, and a {@link StepDemand}. It may be repeated. */
    public static final String ACQUIRE = "acquire";

    /** This request is answered with the ticket while its srun lives or its step has slots, and then with {@link #ENDED}. */
    public static final String PROBE = "probe";

    public static final String ENDED = "ended";

    /** A {@link StepGrant} follows this answer. */
    public static final String GRANTED = "granted";

    /** After this answer, srun prints each line that it gets, and repeats its request after an empty one. */
    public static final String QUEUED = "queued";

    /** This answer says that the step has waited for as long as it may. */
    public static final String BUSY = "busy";

    /** The reason follows this answer. */
    public static final String REFUSED = "refused";

    private static final int ADDRESS_BYTES_MAX = 100;

    private OwnerProtocol() {}

    /** Returns the id of a step whose srun is in this task, which names its directory on each node. */
    public static String stepId(String group, String index, int number) {
        return group + "." + StepProtocol.OWNED_INDEX_PREFIX + index + "." + number;
    }

    /** Binds or connects a socket. */
    public interface AddressUse {
        void accept(UnixDomainSocketAddress address) throws IOException;
    }

    /** Uses the address of a socket, through a temporary link if its path is too long for one. */
    public static void withAddress(Path directory, String name, AddressUse use) throws IOException {
        if (directory.resolve(name).toString().getBytes(StandardCharsets.UTF_8).length <= ADDRESS_BYTES_MAX) {
            use.accept(UnixDomainSocketAddress.of(directory.resolve(name)));
            return;
        }
        Path temporary = Files.createTempDirectory(Path.of("/tmp"), "surestate-");
        Path link = temporary.resolve("link");
        try {
            use.accept(UnixDomainSocketAddress.of(
                    Files.createSymbolicLink(link, directory.toAbsolutePath()).resolve(name)));
        } finally {
            Files.deleteIfExists(link);
            Files.delete(temporary);
        }
    }
}
