package io.surestate.slurm.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.command.input.Submitter;
import io.surestate.slurm.options.SlurmOptions;
import java.nio.file.Path;
import java.time.ZonedDateTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerOptionsTest {
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
    PYXIS_CONTAINER_REMAP_ROOT=y     ; -                                         ; remap-root 1               ; true
    PYXIS_CONTAINER_REMAP_ROOT=y     ; --no-container-remap-root                 ; remap-root 1               ; false
    PYXIS_CONTAINER_REMAP_ROOT=maybe ; -                                         ; remap-root 1               ; false
    PYXIS_CONTAINER_MOUNT_HOME=1     ; -                                         ; home /home/al              ; true
    PYXIS_CONTAINER_ENTRYPOINT=true  ; -                                         ; container-entrypoint 1     ; true
    PYXIS_CONTAINER_WRITABLE=0       ; -                                         ; read-only 1                ; true
    PYXIS_CONTAINER_READONLY=yes     ; --container-writable                      ; read-only 1                ; false
    PYXIS_CONTAINER_SAVE=new.sqsh    ; -                                         ; save /proj/new.sqsh        ; true
    NONE=                            ; --container-image=al@lab.org@nvcr.io#a/b:1 ; image nvcr.io/a/b:1       ; true
    NONE=                            ; --container-mounts=umount:/sys            ; source umount              ; true
    NONE=                            ; --container-entrypoint                    ; container-entrypoint-once 1 ; true
    NONE=    ; --container-mount-home --container-remap-root ; target /root        ; true
    NONE=    ; --container-mount-home --container-remap-root ; variable HOME=/root ; true
    """)
    void optionsAndVariablesBecomeFields(String variable, String words, String field, boolean present) {
        String[] parts = variable.split("=", 2);
        Map<String, String> environment = new HashMap<>(Map.of("HOME", "/home/al", "PYXIS_CONTAINER_IMAGE", "a.sqsh"));
        environment.put(parts[0], parts[1]);
        SlurmOptions options = SbatchOptions.SRUN.parse(List.of(words.split(" ", -1)));

        ContainerOptions.addDefaults(options, environment);

        ContainerOptions container = new ContainerOptions(
                options,
                new Submitter(environment, Path.of("/proj"), ZonedDateTime.parse("2027-01-01T00:00Z"), warning -> {}));
        assertThat(Stream.concat(container.request().stream(), container.stepFields().stream())
                        .anyMatch(field::equals))
                .isEqualTo(present);
    }
}
