package io.surestate.manifest.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.Names;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigFileTest {
    record Peer(String id, int port) {}

    record Sample(
            String name,
            @Nullable Duration lease,
            @Nullable List<Peer> peers,
            @Nullable Path dataDir) {
        Sample {
            if (name == null) {
                throw new IllegalArgumentException(Names.message("name", "", "a name"));
            }
        }
    }

    private static Sample parse(String yaml) {
        return ConfigFile.parse("test.yaml", yaml, Sample.class);
    }

    @Test
    void readsNestedRecordsAndDurations() {
        Sample sample = parse("name: a\nlease: 1m30s\ndataDir: /x/y\npeers:\n  - {id: s1, port: 7}\n");
        assertThat(sample)
                .isEqualTo(new Sample("a", Duration.ofSeconds(90), List.of(new Peer("s1", 7)), Path.of("/x/y")));
    }

    @Test
    void whatItWritesItReadsBack() {
        Sample sample = new Sample("a", Duration.ofMillis(1500), List.of(new Peer("s1", 7)), Path.of("/x"));
        assertThat(parse(ConfigFile.write(sample))).isEqualTo(sample);
    }

    @Test
    void anUnknownKeyNamesTheLineAndTheNearestKey() {
        assertThatThrownBy(() -> parse("name: a\npeers:\n  - {id: s1, prot: 7}\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessage("test.yaml:3: prot: unknown key (did you mean port?)");
    }

    @Test
    void listsKeysWithTheirTypes() {
        assertThat(ConfigKeys.of(Sample.class))
                .containsEntry("lease", "duration")
                .containsEntry("peers[].port", "integer");
    }

    @Test
    void aDuplicateKeyIsRefused() {
        assertThatThrownBy(() -> parse("name: a\nname: b\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("test.yaml:2: ")
                .hasMessageContaining("Duplicate");
    }

    @Test
    void badSyntaxIsNamedWithWhatWasMet() {
        assertThatThrownBy(() -> parse("name: a\n\tlease: 2s\n"))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("test.yaml:2: ")
                .hasMessageContaining("found character '\\t(TAB)' that cannot start any token");
    }

    @Test
    void aCheckInTheRecordIsShownAsItIs() {
        assertThatThrownBy(() -> parse("lease: 2s\n")).hasMessage("test.yaml: name: empty (expected: a name)");
    }

    @Test
    void aBadDurationNamesItsKey() {
        assertThatThrownBy(() -> parse("name: a\nlease: 2 parsecs\n"))
                .hasMessageContaining("lease")
                .hasMessageContaining("2 parsecs")
                .hasMessageContaining("expected: a duration");
    }

    @Test
    void aMissingFileIsNamed() {
        assertThatThrownBy(() -> ConfigFile.read(Path.of("no/such.yaml"), Sample.class))
                .hasMessage("no/such.yaml: no such file (expected: a YAML configuration file)");
    }

    record Numbers(int small, Long large) {}

    @ParameterizedTest
    @CsvSource({"010,10", "08,8", "-010,-10", "0_10,10", "0,0", "0x10,16", "1_000,1000"})
    void leadingZerosDoNotMakeANumberOctal(String text, int value) {
        assertThat(ConfigFile.parse("test.yaml", "small: " + text + "\nlarge: " + text, Numbers.class))
                .isEqualTo(new Numbers(value, (long) value));
    }

    @Test
    void aFileOfOnlyCommentsIsReadAsAnEmptyOne() {
        assertThatThrownBy(() -> parse("# name: a\n")).hasMessage("test.yaml: name: empty (expected: a name)");
        assertThat(ConfigFile.parse("test.yaml", "# nothing\n", Peer.class).port())
                .isZero();
    }

    @Test
    void aSecondDocumentIsRefused() {
        assertThatThrownBy(() -> parse("name: a\n---\nname: b\n"))
                .hasMessage("test.yaml:3: more than one document (expected: one)");
    }

    @ParameterizedTest
    @CsvSource({"UTF-16", "x-UTF-16LE-BOM"})
    void readsUtf16(String charset, @TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.yaml"), "name: é\n", Charset.forName(charset));
        assertThat(ConfigFile.read(file, Sample.class).name()).isEqualTo("é");
    }

    @Test
    void anotherEncodingIsNamedAsTheCause(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.yaml"), "name: é\n", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> ConfigFile.read(file, Sample.class)).hasMessageContaining("a.yaml: not UTF-8 text");
    }

    @Test
    void aFurtherCheckNamesFileAndLine(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("a.yaml"), "name: a\npeers:\n  - {id: a}\n  - {id: b}\n");
        assertThatThrownBy(() -> ConfigFile.read(file, Sample.class, sample -> {
                    throw new IllegalArgumentException("peers[1].id: unknown");
                }))
                .hasMessage(file + ":4: peers[1].id: unknown");
    }
}
