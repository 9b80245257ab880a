package io.surestate.agent.launch;

import io.surestate.agent.host.DurableFiles;
import io.surestate.agent.host.LinuxConstants;
import io.surestate.agent.host.Scripts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Installs {@code launcher.pl} and the scripts that it loads. Stateless. */
public final class LauncherScripts {
    /**
     * Each module follows those that it loads. The order matters, because a launcher of the previous agent may load {@code Sandbox.pm} or
     * run {@code launcher.pl sandbox} at any time.
     */
    private static final List<String> PARTS = List.of(
            "Syscalls",
            "Sandbox",
            "ImageMount",
            "Checkpoints",
            "Launcher/UserFiles",
            "Launcher/Common",
            "Launcher/Exec",
            "Launcher/Task",
            "Launcher/Spawn",
            "Launcher/Enter");

    private LauncherScripts() {}

    /** Installs the scripts in the directory, and returns the path of {@code launcher.pl}. Running launchers are not disturbed. */
    public static Path install(Path directory) throws IOException {
        Files.createDirectories(directory.resolve("Launcher"));
        DurableFiles.replace(
                directory.toAbsolutePath().resolve("Linux.pm"),
                LinuxConstants.module().getBytes(StandardCharsets.UTF_8));
        for (String part : PARTS) {
            Scripts.install(Spawner.class, part + ".pm", directory);
        }
        return Scripts.install(Spawner.class, Spawner.LAUNCHER, directory);
    }
}
