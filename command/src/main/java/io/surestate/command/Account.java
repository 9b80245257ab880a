package io.surestate.command;

import java.nio.file.Path;
import java.util.Map;

/**
 * Describes the Unix account that runs a command.
 *
 * @param uid is -1 if it is unknown
 * @param home comes from the password database, whatever {@code HOME} says
 */
public record Account(long uid, String name, Path home) {
    private static final long FIRST_PERSON = 1_000;
    private static final long FIRST_DYNAMIC = 61_184;
    private static final long LAST_RESERVED = 65_535;

    /** Returns whether this is root, a daemon's account, a dynamic user of systemd, or nobody. */
    public boolean isSystem() {
        return uid < FIRST_PERSON || (uid >= FIRST_DYNAMIC && uid <= LAST_RESERVED);
    }

    /** Returns the name that the variables give the account. Under cron, for one, none names it. */
    public String userName(Map<String, String> environment) {
        return environment.getOrDefault("USER", name);
    }
}
