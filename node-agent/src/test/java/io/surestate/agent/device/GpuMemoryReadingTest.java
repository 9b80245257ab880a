package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.manifest.hardware.DeviceMemory;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GpuMemoryReadingTest {
    private static final long SELF = ProcessHandle.current().pid();
    /** Linux gives no process an id above 2^22. */
    private static final long EXITED = 5_000_000;

    @TempDir
    Path root;

    private static String used(int mebibytes) {
        return "<fb_memory_usage><total>9000 MiB</total><used>" + mebibytes + " MiB</used></fb_memory_usage>";
    }

    private static String process(String instance, long pid, String memory) {
        return "\n<processes>\n<process_info>\n<gpu_instance_id>" + instance + "</gpu_instance_id>\n<pid>" + pid
                + "</pid>\n<process_name>a <b> & c</process_name>\n<used_memory>" + memory
                + "</used_memory>\n</process_info>\n</processes>\n";
    }

    private static long unowned(StandInTray tray, int ordinal) {
        return tray.watch().memory().get(ordinal).unownedBytes() >> 20;
    }

    @Test
    void memoryIsUnownedUnlessALiveProcessOrThePageCacheHasIt() {
        StandInTray tray = new StandInTray(root);
        tray.xml[0] = used(8_000) + process("N/A", SELF, "3000 MiB");
        tray.xml[1] = used(8_000) + process("N/A", EXITED, "8000 MiB");
        tray.xml[2] = used(8_000) + process("N/A", SELF, "Not available in WDDM driver model");
        tray.xml[3] = used(8_000);
        tray.write("proc/driver/nvidia/gpus/0000:03:00.0/numa_status", "Node: 26\nStatus: online\n");
        tray.write(
                "sys/devices/system/node/node26/meminfo",
                "Node 26 Active(anon): 9 kB\nNode 26 Active(file): 1024000 kB\nNode 26 Inactive(file): 6144000 kB\n");
        tray.poll(1);

        assertThat(unowned(tray, 0)).isEqualTo(5_000);
        assertThat(unowned(tray, 1)).isEqualTo(8_000);
        assertThat(unowned(tray, 2)).isZero();
        assertThat(unowned(tray, 3)).isEqualTo(1_000);
    }

    @Test
    void aProcessBelongsToItsMigInstance() {
        StandInTray tray = new StandInTray(root);
        String instance = "<mig_device><index>%d</index><gpu_instance_id>%d</gpu_instance_id>"
                + "<compute_instance_id>0</compute_instance_id>" + used(4_000) + "</mig_device>";
        tray.xml[0] = "<mig_devices>" + instance.formatted(0, 5) + instance.formatted(1, 6) + "</mig_devices>"
                + process("6", SELF, "4000 MiB");
        tray.poll(1);

        assertThat(unowned(tray, 4)).isEqualTo(4_000);
        assertThat(unowned(tray, 5)).isZero();
    }

    @Test
    void onlyAnActiveDisplayOrWindowsMakesADesktop() {
        StandInTray tray = new StandInTray(root);
        tray.xml[0] = used(0) + "<display_attached>Yes</display_attached><display_active>Disabled</display_active>";
        tray.xml[1] = used(0) + "<display_active>Enabled</display_active>";
        tray.xml[2] = used(0) + "<driver_model><current_dm>WDDM</current_dm></driver_model>";
        tray.xml[3] = used(-5);
        tray.poll(1);

        Map<Integer, DeviceMemory> memory = tray.watch().memory();
        assertThat(memory).as("an amount that cannot be read is not 0").containsOnlyKeys(0, 1, 2);
        assertThat(memory.keySet())
                .filteredOn(ordinal -> memory.get(ordinal).desktop())
                .containsOnly(1, 2);
    }
}
