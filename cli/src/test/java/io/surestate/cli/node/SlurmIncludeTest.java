package io.surestate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.limits.FileLimits;
import io.surestate.api.v1.Node;
import io.surestate.command.input.HardwareFile;
import io.surestate.manifest.hardware.Hardware;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HardwareFormat;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SlurmIncludeTest {
    @TempDir
    private Path directory;

    private Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private Hardware read(String text) throws IOException {
        return new HardwareFile(write("slurm.conf", text).toString(), HardwareFormat.SLURM, "", "")
                .read(InputStream.nullInputStream());
    }

    @Test
    void readsIncludedFilesInPlaceAndRelativeToTheIncludingFile() throws IOException {
        Files.createDirectory(directory.resolve("racks"));
        write("racks/orion.conf", "NodeName=a\ninclude more.conf # second rack\n");
        write("racks/more.conf", "NodeName=b\nNodeName=DEFAULT RealMemory=2\n");

        Hardware read = read("ClusterName=Orion\nNodeName=DEFAULT RealMemory=1\nInclude racks/%c.conf\nNodeName=c\n");

        assertThat(read.nodes()).extracting(Node::getName).containsExactly("a", "b", "c");
        assertThat(read.nodes())
                .extracting(node -> node.getSpec().getMemoryBytes() >> 20)
                .containsExactly(1L, 1L, 2L);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "NodeName=a RealMemory=lots|RealMemory",
                "SwitchName=top Switches=absent|a switch of the file",
                "Include absent.conf|a readable file",
                "Include .|a readable file",
                "Include %c.conf|ClusterName",
                "Include rack.conf|no cycle"
            })
    void reportsAnErrorWithTheIncludedFileAndItsLine(String line, String problem) throws IOException {
        write("rack.conf", "\n\n" + line);

        assertThatThrownBy(() -> read("Include rack.conf"))
                .isInstanceOf(HardwareException.class)
                .hasMessageContainingAll("rack.conf:3: ", problem);
    }

    @Test
    void limitsTheNumberAndTotalSizeOfIncludedFiles() throws IOException {
        write("empty.conf", "");
        write("large.conf", ("#".repeat(1023) + "\n").repeat(FileLimits.HARDWARE_FILE_BYTES_MAX / 2048));

        assertThatThrownBy(() -> read("Include empty.conf\n".repeat(1025)))
                .hasMessageContaining("at most 1024 included files");
        assertThatThrownBy(() -> read("Include large.conf\n".repeat(2)))
                .hasMessageContaining("characters in all files");
    }
}
