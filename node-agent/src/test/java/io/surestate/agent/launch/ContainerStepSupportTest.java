package io.surestate.agent.launch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.host.Scripts;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerStepSupportTest {
    @TempDir
    Path directory;

    @Test
    void userNamespacesThatOnlyTheProfileAllowsCount() throws IOException {
        Program.Bounds bounds = new Program.Bounds(directory.toString(), Duration.ofSeconds(30), 1_000);
        program("setpriv", "[ \"$PROFILE\" = surestate-container ]");
        assertThat(ContainerStepSupport.canMountOverlay(bounds)).isFalse();

        program("aa-exec", "export PROFILE=$2; shift 3; exec \"$@\"");
        assertThat(ContainerStepSupport.canMountOverlay(bounds)).isTrue();
    }

    private void program(String name, String text) throws IOException {
        Scripts.makeExecutable(Files.writeString(directory.resolve(name), "#!/bin/sh\n" + text + "\n"));
    }
}
