package io.surestate.daemon.login;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells the user ids of people from those of root and system accounts. */
public final class OrdinaryUids {
    private static final Path LOGIN_DEFS = Path.of("/etc/login.defs");
    private static final Pattern UID_MIN = Pattern.compile("(?m)^\\s*UID_MIN\\s+([1-9]\\d{0,9})\\s*$");
    private static final long UID_MIN_DEFAULT = 1_000;
    /** The dynamic service users of systemd, then nobody. */
    private static final long RESERVED_FIRST = 61_184;

    private static final long RESERVED_LAST = 65_535;

    private OrdinaryUids() {}

    public static boolean include(long uid) throws IOException {
        Matcher configured = UID_MIN.matcher(
                Files.isReadable(LOGIN_DEFS) ? Files.readString(LOGIN_DEFS, StandardCharsets.ISO_8859_1) : "");
        long first = configured.find() ? Long.parseLong(configured.group(1)) : UID_MIN_DEFAULT;
        return uid >= first && (uid < RESERVED_FIRST || uid > RESERVED_LAST);
    }
}
