package io.surestate.command;

import java.nio.file.Path;
import java.util.Map;

/**
 * The Unix account that runs a command.
 *
 * @param uid -1 = unknown
 * @param home from the password database, whatever {@code HOME} says
 */
public record Account(long uid, String name, Path home) {
    private static final long FIRST_PERSON = 1_000;
    private static final long FIRST_DYNAMIC = 61_184;
    private static final long LAST_RESERVED = 65_535;

    /** Root, a daemon's account, a dynamic user of systemd, or nobody. */
    public boolean isSystem() {
        return uid < FIRST_PERSON || (uid >= FIRST_DYNAMIC && uid <= LAST_RESERVED);
    }

    /** Returns the name that the variables give the account. Under cron, for one, none names it. */
    public String userName(Map<String, String> environment) {
        return environment.getOrDefault("USER", name);
    }
}
