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
    /** systemd keeps a file here for each uid that it has given to a service with {@code DynamicUser=}. */
    private static final Path DYNAMIC_UIDS = Path.of("/run/systemd/dynamic-uid");

    private static final long DYNAMIC_FIRST = 61_184;
    private static final long DYNAMIC_LAST = 65_519;
    private static final long NOBODY = 65_534;
    /** This is -1 in 16 bits. */
    private static final long INVALID = 65_535;

    private OrdinaryUids() {}

    public static boolean include(long uid) throws IOException {
        return include(uid, LOGIN_DEFS, DYNAMIC_UIDS);
    }

    static boolean include(long uid, Path loginDefs, Path dynamicUids) throws IOException {
        Matcher configured = UID_MIN.matcher(
                Files.isReadable(loginDefs) ? Files.readString(loginDefs, StandardCharsets.ISO_8859_1) : "");
        long first = configured.find() ? Long.parseLong(configured.group(1)) : UID_MIN_DEFAULT;
        // A uid counts as a service's if the directory cannot be searched.
        boolean dynamic = uid >= DYNAMIC_FIRST
                && uid <= DYNAMIC_LAST
                && !Files.notExists(dynamicUids.resolve(Long.toString(uid)));
        return uid >= first && uid != NOBODY && uid != INVALID && !dynamic;
    }
}
