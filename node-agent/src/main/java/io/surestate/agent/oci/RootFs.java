package io.surestate.agent.oci;

import io.surestate.agent.host.Accounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * An image as a task can start from it. Immutable.
 *
 * @param directory its files; several tasks share it, none writes to it
 * @param digest of the image's manifest; empty where the image is just a directory
 * @param environment that the image comes with
 */
public record RootFs(Path directory, String digest, Map<String, String> environment, ImageProcess process) {
    public RootFs {
        environment = Collections.unmodifiableMap(new LinkedHashMap<>(environment));
    }

    /** The image as an account gets it. That need not be the image's user, so a {@code HOME} that it cannot write to is left out. */
    public RootFs forAccount(Accounts.Numbers account) throws IOException {
        String home = environment.get("HOME");
        if (home == null || account.uid() == 0 || isWritable(home, account)) {
            return this;
        }
        Map<String, String> rest = new LinkedHashMap<>(environment);
        rest.remove("HOME");
        return new RootFs(directory, digest, rest, process);
    }

    private boolean isWritable(String path, Accounts.Numbers account) throws IOException {
        Path found = RootedPathResolver.of(directory, path);
        if (!RootedPathResolver.isDirectory(found)) {
            return false;
        }
        Accounts.Numbers owner = Accounts.Numbers.of(found);
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(found, LinkOption.NOFOLLOW_LINKS);
        if (owner.uid() == account.uid()) {
            return mode.contains(PosixFilePermission.OWNER_WRITE);
        }
        return mode.contains(
                owner.gid() == account.gid() ? PosixFilePermission.GROUP_WRITE : PosixFilePermission.OTHERS_WRITE);
    }
}
