package io.surestate.command.input;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubmitterTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            latest/../v1           | models/v1
            ROOT/work/latest/../v1 | models/v1
            latest/sub/../../v1    | models/v1
            latest/sub/../file     | work/latest/file
            ./latest/.             | work/latest
            ../models              | models
            absent/../v1           | work/v1
            dangling/../v1         | work/v1
            """)
    void aParentIsTheOneThatTheKernelFindsAndOtherLinksStay(String given, String expected, @TempDir Path temporary)
            throws IOException {
        Path root = temporary.toRealPath();
        Path work = Files.createDirectory(root.resolve("work"));
        Files.createDirectories(root.resolve("models/v2/sub"));
        Files.createSymbolicLink(work.resolve("latest"), Path.of("../models/v2"));
        Files.createSymbolicLink(work.resolve("dangling"), Path.of("nothing"));
        Submitter submitter = new Submitter(Map.of(), work, ZonedDateTime.parse("2027-01-01T00:00Z"), warning -> {});

        assertThat(submitter.absolute(given.replace("ROOT", root.toString()))).isEqualTo(root + "/" + expected);
    }
}
