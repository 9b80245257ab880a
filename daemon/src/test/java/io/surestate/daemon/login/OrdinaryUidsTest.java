package io.surestate.daemon.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OrdinaryUidsTest {
    @ParameterizedTest
    @CsvSource({
        "0,false",
        "1999,false",
        "2000,true",
        "61184,true",
        "62000,false",
        "65533,true",
        "65534,false",
        "65535,false",
        "65536,true"
    })
    void ofSystemdsRangeOnlyAllocatedUidsAreRefused(long uid, boolean ordinary, @TempDir Path directory)
            throws IOException {
        Path loginDefs = Files.writeString(directory.resolve("login.defs"), "UID_MIN 2000\n");
        Files.createFile(directory.resolve("62000"));

        assertThat(OrdinaryUids.include(uid, loginDefs, directory)).isEqualTo(ordinary);
    }
}
