package io.surestate.agent.launch;

import io.surestate.agent.host.Scripts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Installs {@code launcher.pl} and the scripts that it loads. Stateless. */
public final class LauncherScripts {
    /**
     * Each script follows those that it loads. The order matters, because a launcher of the previous agent may load {@code sandbox.pl} or
     * run {@code launcher.pl sandbox} at any time.
     */
    private static final List<String> PARTS = List.of(
            "sandbox.pl",
            "image-mount.pl",
            "checkpoints.pl",
            "user-files.pl",
            "launcher-common.pl",
            "launcher-exec.pl",
            "launcher-task.pl",
            "launcher-spawn.pl",
            "launcher-enter.pl");

    private LauncherScripts() {}

    /** Installs the scripts in the directory, and returns the path of {@code launcher.pl}. Running launchers are not disturbed. */
    public static Path install(Path directory) throws IOException {
        Scripts.makeExecutable(Scripts.install(Spawner.class, "syscalls.pl", directory));
        for (String part : PARTS) {
            Scripts.install(Spawner.class, part, directory);
        }
        return Scripts.install(Spawner.class, Spawner.LAUNCHER, directory);
    }
}
