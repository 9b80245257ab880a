package io.surestate.agent.oci;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.host.Accounts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RootFsTest {
    @TempDir
    Path image;

    @ParameterizedTest
    @CsvSource({
        "/home, rwx------, true, true",
        "/home, rwxr-xr-x, false, false",
        "/home, rwxrwxrwx, false, true",
        "/missing, rwxrwxrwx, false, false"
    })
    void theImagesHomeStaysOnlyIfTheAccountCanWriteToIt(String home, String mode, boolean owns, boolean stays)
            throws IOException {
        Path directory = Files.createDirectory(image.resolve("home"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(mode));
        if (Accounts.Numbers.of(directory).uid() == 0) {
            Files.setAttribute(directory, "unix:uid", 4_000);
        }
        Accounts.Numbers account = owns ? Accounts.Numbers.of(directory) : new Accounts.Numbers(5_000, 5_000);

        RootFs seen =
                new RootFs(image, "", Map.of("HOME", home, "PATH", "/bin"), ImageProcess.NONE).forAccount(account);

        assertThat(seen.environment()).containsKey("PATH");
        assertThat(seen.environment().containsKey("HOME")).isEqualTo(stays);
    }
}
