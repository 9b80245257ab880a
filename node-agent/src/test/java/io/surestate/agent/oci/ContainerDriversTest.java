package io.surestate.agent.oci;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.environment.GrantedDevices;
import io.surestate.api.v1.Claim;
import io.surestate.api.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerDriversTest {
    @TempDir
    Path root;

    private ContainerDrivers drivers() {
        return new ContainerDrivers(new CdiSpecs(List.of(root)), root);
    }

    private void spec(String file, String kind, Path library) throws IOException {
        Files.writeString(root.resolve(file), """
                kind: %s
                devices: [{name: "0", containerEdits: {deviceNodes: [{path: /dev/nvidia0}]}}]
                containerEdits: {mounts: [{hostPath: %s, containerPath: /usr/lib/libcuda.so.1}]}
                """.formatted(kind, library));
    }

    @Test
    void nvidiaNeedsASpecWhoseFilesExist() throws IOException {
        Path library = Files.createFile(root.resolve("libcuda.so.570"));
        spec("other.yaml", "vendor.example/gpu", library);
        Files.writeString(root.resolve("broken.json"), "{");
        Files.writeString(root.resolve("empty.yaml"), "");
        assertThat(drivers().nvidiaProblem()).contains("no CDI spec", "nvidia-ctk cdi generate");

        spec("nvidia.yaml", "k8s.device-plugin.nvidia.com/gpu", library);
        assertThat(drivers().nvidiaProblem()).isEmpty();

        Files.delete(library);
        assertThat(drivers().nvidiaProblem()).contains("nvidia.yaml names " + library + ", which is missing");
    }

    @Test
    void theDriverMayBeInTheEntryOfEachGpu() throws IOException {
        Path library = Files.createFile(root.resolve("libcuda.so.570"));
        Files.writeString(root.resolve("own.yaml"), """
                kind: nvidia.com/gpu
                devices:
                - name: "0"
                  containerEdits:
                    deviceNodes: [{path: /dev/nvidia0}]
                    mounts: [{hostPath: %s, containerPath: /usr/lib/libcuda.so.1}]
                """.formatted(library));
        assertThat(drivers().nvidiaProblem()).isEmpty();

        Files.delete(library);
        assertThat(drivers().nvidiaProblem()).contains("which is missing");
    }

    @ParameterizedTest
    @CsvSource({
        "k8s.device-plugin.nvidia.com/gpu, 1, false",
        "k8s.compute-domain.nvidia.com/device, 0, true",
        "k8s.compute-domain.nvidia.com/claim, 0, true",
        "k8s.gpu.nvidia.com/claim, 0, false"
    })
    void theSpecsOfTheDraDriverAreNotForTasks(String kind, int selected, boolean computeDomains) throws IOException {
        spec("some.yaml", kind, root);
        NodeSpec.Builder node = NodeSpec.newBuilder();
        node.addDevicesBuilder().setVendor("NVIDIA").addFiles("/dev/nvidia0");
        Claim.Builder claim = Claim.newBuilder();
        claim.addDevicesBuilder().setOrdinal(0);
        CdiSpecs specs = drivers().cdi();

        assertThat(CdiSelection.ofDevices(specs.read().entries(), GrantedDevices.of(claim.build(), node.build())))
                .hasSize(selected);
        assertThat(specs.hasComputeDomainDriver()).isEqualTo(computeDomains);
    }

    @Test
    void ascendNeedsItsLibrariesWhereTheKernelHasTheDriver() throws IOException {
        NodeSpec.Builder node = NodeSpec.newBuilder();
        node.addDevicesBuilder().setVendor("Huawei").addFiles("/dev/davinci0");
        assertThat(drivers().ascendProblem(node.build())).isEmpty();

        Files.createFile(Files.createDirectory(root.resolve("dev")).resolve("davinci_manager"));
        assertThat(drivers().ascendProblem(node.build())).startsWith("/usr/local/Ascend/driver/lib64 is missing");

        Files.createDirectories(root.resolve("usr/local/Ascend/driver/lib64"));
        assertThat(drivers().ascendProblem(node.build())).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "'{devices: *all}', 1, is malformed:",
        "'{', 1, is malformed:",
        "'{\"devices\": 5}', 1, has no list of devices",
        "'{}', 300000, is no file of at most 512Ki"
    })
    void aFileThatIsNoSpecIsNamed(String text, int times, String reason) throws IOException {
        Files.writeString(root.resolve("nvidia.json"), text.repeat(times));

        assertThat(drivers().nvidiaProblem()).contains("nvidia.json " + reason);
    }
}
