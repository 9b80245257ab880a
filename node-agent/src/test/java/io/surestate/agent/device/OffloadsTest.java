package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.agent.discovery.EthtoolFeatures;
import io.surestate.api.v1.Label;
import io.surestate.api.v1.Nic;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OffloadsTest {
    private static final Program.Bounds BOUNDS = Program.Bounds.ofSystem(Duration.ofMinutes(2));

    @TempDir
    Path root;

    private Path program(String name, String script) throws IOException {
        Path file = Files.writeString(root.resolve(name), "#!/bin/sh\n" + script + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    @Test
    void ethtoolAndPluginsGiveCapabilitiesAndLabels() throws IOException {
        Path ethtool = program("ethtool", """
                echo "Features for $2:"; echo 'tx-udp_tnl-segmentation: on'
                if [ $2 = smart ]; then echo 'hw-tc-offload: on'; echo 'esp-hw-offload: on [fixed]'
                else echo 'hw-tc-offload: off'; echo 'tls-hw-tx-offload: off [requested on]'; fi""");
        List<Nic> nics = Stream.of("plain", "smart")
                .map(name -> Nic.newBuilder()
                        .setName(name)
                        .setPciAddress("0000:01:00.0")
                        .build())
                .toList();
        NodeSpec machine = NodeSpec.newBuilder()
                .addAllNics(EthtoolFeatures.addTo(nics, new Program(ethtool.toString(), BOUNDS)))
                .build();
        String listing = """
                echo '{devices: [{ordinal: 0, kind: DPU, hardwareId: d, capabilities: [%s]}],
                  nics: [{name: smart, capabilities: [all-reduce]}, {name: absent, capabilities: [other]}]}'""";
        DeviceSource plugin = new PluginSource("p", program("p", listing.formatted("crypto")), BOUNDS);
        DeviceWatch watch = new DeviceWatch(machine, List.of(plugin), root.resolve("devices"));
        watch.refresh(plugin);

        NodeSpec spec = watch.snapshot().spec();
        assertThat(spec.getDevices(0).getCapabilitiesList()).containsExactly("crypto");
        assertThat(spec.getNics(0).getCapabilitiesList()).isEmpty();
        assertThat(spec.getNics(1).getCapabilitiesList()).containsExactly("all-reduce", "crypto", "overlay");
        assertThat(spec.getLabelsList())
                .extracting(Label::getKey)
                .containsExactly("surestate.io/nic-all-reduce", "surestate.io/nic-crypto", "surestate.io/nic-overlay");

        program("p", listing.formatted("No Name"));
        watch.refresh(plugin);
        assertThat(watch.snapshot().conditions().getConditions(0).getReason()).contains("devices[0].capabilities");
    }
}
