package io.surestate.agent.device;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.NodeCondition;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the states that vendors' tools report to the faults and conditions of the node. */
class DeviceStatesTest {
    /** This has three GPUs. A file "extra-N" adds to GPU N, and "lost" has the numbers of those for which it gets no handle. */
    private static final String NVIDIA_SMI = """
            cd "${0%/*}"; gpus='0 1 2'; words=
            while [ $# != 0 ]; do
              if [ "$1" = -i ]; then gpus=$(echo "$2" | tr , ' '); shift; else words="$words $1"; fi; shift
            done
            lost() { grep -qs "$1" lost; }
            gone() { echo "Unable to determine the device handle for GPU0000:1$1:00.0: Unknown Error"; }
            case $gpus in GPU-*) if lost .; then echo 'Problem with GPU 2: Unknown Error'; exit 255; fi ;; esac
            if [ "$words" = ' -L' ]; then
              for n in 0 1 2; do if lost $n; then gone $n; else echo "GPU $n: H100 (UUID: GPU-$n)"; fi; done
              exit
            fi
            for n in $gpus; do if lost $n; then gone $n; exit 255; fi; done
            case $words in
              ' -q -x')
                echo '<nvidia_smi_log><attached_gpus>3</attached_gpus>'
                for n in $gpus; do
                  echo "<gpu id='00000000:1$n:00.0'><product_name>H100</product_name><uuid>GPU-$n</uuid>"
                  echo "<fb_memory_usage><total>80 MiB</total></fb_memory_usage>$(cat extra-$n 2>/dev/null)</gpu>"
                done
                echo '</nvidia_smi_log>' ;;
              ' topo -m') printf '\\tGPU0\\tGPU1\\tGPU2\\nGPU0\\tX\\tNV18\\tNV18\\nGPU1\\tNV18\\tX\\tNV18\\nGPU2\\tNV18\\tNV18\\tX\\n' ;;
              ' -pl '*) echo "$gpus$words" > changed ;;
            esac
            """;

    @TempDir
    private Path root;

    private Program.Bounds bounds() {
        return new Program.Bounds(root + ":/usr/bin:/bin", Duration.ofSeconds(20), 1 << 20);
    }

    private DeviceWatch watch(DeviceSource source) {
        DeviceWatch watch = new DeviceWatch(NodeSpec.getDefaultInstance(), List.of(source), root.resolve("data"));
        watch.refresh(source);
        return watch;
    }

    private DeviceSource nvidia() {
        FakeTools.write(root, "nvidia-smi", NVIDIA_SMI);
        return new NvidiaSource(bounds(), new PlainKernel("", -1));
    }

    private void set(int gpu, String path, String value) throws IOException {
        String xml = value;
        String[] names = path.split("/", -1);
        for (int i = names.length - 1; i >= 0; i--) {
            xml = "<" + names[i] + ">" + xml + "</" + names[i] + ">";
        }
        Files.writeString(root.resolve("extra-" + gpu), xml);
    }

    static String degraded(DeviceWatch watch) {
        return watch.snapshot().conditions().getConditionsList().stream()
                .filter(condition -> condition.getName().startsWith("degraded/"))
                .map(NodeCondition::getReason)
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', emptyValue = "", textBlock = """
            gpu_reset_status/reset_required                                  | Yes          | reset    | ''
            gpu_reset_status/drain_and_reset_recommended                     | Yes          | drain    | ''
            gpu_reset_status/reset_required   | Requested functionality has been deprecated | ''       | ''
            gpu_recovery_action                                              | Reset        | recovery | ''
            gpu_recovery_action                                              | None         | ''       | ''
            ecc_errors/aggregate/sram_threshold_exceeded                     | Yes          | service  | ''
            ecc_errors/aggregate/dram_uncorrectable                          | 8            | ''       | ''
            ecc_errors/unrepairable_memory                                   | Yes          | service  | ''
            ecc_errors/channel_repair_pending                                | Yes          | reset    | ''
            ecc_errors/tpc_repair_pending                                    | Yes          | reset    | ''
            remapped_banks/bank_remapper_pending                             | Yes          | remapped | ''
            retired_pages/double_bit_retirement/retired_count                | 60           | service  | ''
            retired_pages/double_bit_retirement/retired_count                | 59           | ''       | ''
            fabric/health/incorrect_configuration                            | None         | ''       | ''
            fabric/health/incorrect_configuration                            | N/A          | ''       | ''
            compute_mode                                                     | Prohibited   | mode     | ''
            compute_mode                                                | Exclusive_Process | ''       | ''
            gpu_virtualization_mode/virtualization_mode                      | Host VGPU    | virtual  | ''
            gpu_virtualization_mode/virtualization_mode                      | Pass-Through | ''       | ''
            mig_mode/current_mig                                             | Enabled      | MIG      | ''
            clocks_event_reasons/clocks_event_reason_hw_thermal_slowdown     | Active       | ''       | too hot
            clocks_event_reasons/clocks_event_reason_sw_thermal_slowdown     | Active       | ''       | too hot
            clocks_event_reasons/clocks_event_reason_hw_power_brake_slowdown | Active       | ''       | power supply
            clocks_event_reasons/clocks_event_reason_hw_slowdown             | Active       | ''       | slowed
            clocks_event_reasons/clocks_event_reason_hw_slowdown             | Not Active   | ''       | ''
            clocks_event_reasons/clocks_event_reason_sw_power_cap            | Active       | ''       | ''
            fabric/health/bandwidth                                          | Degraded     | ''       | degraded
            fabric/health/summary                                        | Limited Capacity | ''       | limited
            fabric/health/route_recovery_in_progress                         | True         | ''       | recovered
            fabric/health/access_timeout_recovery                            | True         | ''       | timeout
            temperature/gpu_temp                                            | Unknown Error | ''       | cannot read
            """)
    void aStateQuarantinesRaisesAConditionOrIsLeftOut(String path, String value, String fault, String warning)
            throws IOException {
        set(1, path, value);

        DeviceWatch watch = watch(nvidia());

        assertThat(watch.snapshot().faults().keySet()).isEqualTo(fault.isEmpty() ? Set.of() : Set.of(1));
        assertThat(watch.snapshot().faults().getOrDefault(1, "")).contains(fault);
        assertThat(degraded(watch)).matches(warning.isEmpty() ? "" : "device 1: .*" + warning + ".*");
    }

    @Test
    void aLinkIsNarrowOnlyBesideWiderOnes() throws IOException {
        String width = "pci/pci_gpu_link_info/link_widths/current_link_width";
        set(0, width, "8x");
        set(1, width, "8x");
        DeviceSource source = nvidia();
        DeviceWatch watch = watch(source);
        assertThat(degraded(watch)).isEmpty();

        set(0, width, "16x");
        watch.refresh(source);

        assertThat(degraded(watch)).isEqualTo("device 1: its PCIe link has 8 lanes, and those of its peers 16");
    }

    @ParameterizedTest
    @ValueSource(strings = {"2", "1 2"})
    void lostGpusHideNeitherTheFaultsNorTheMetricsOfTheOthers(String lost) throws IOException {
        DeviceSource source = nvidia();
        DeviceWatch watch = watch(source);
        NodeSpec before = watch.snapshot().spec();

        Files.writeString(root.resolve("lost"), lost);
        set(0, "temperature/gpu_temp", "55 C");
        watch.refresh(source);
        assertThat(watch.snapshot().faults().keySet())
                .map(String::valueOf)
                .containsExactlyInAnyOrder(lost.split(" ", -1));
        assertThat(watch.telemetry().get(0).getTemperatureCelsius()).isEqualTo(55);
        assertThat(watch.snapshot().spec().getLinksList()).isNotEmpty().isEqualTo(before.getLinksList());

        set(0, "ecc_errors/volatile/dram_uncorrectable", "3");
        watch.refresh(source);
        assertThat(watch.snapshot().faults()).containsEntry(0, "uncorrectable memory errors: 3");
    }

    @Test
    void aGpuIsChangedByItsIndexWhileAnotherIsLost() throws IOException {
        FakeTools.write(root, "nvidia-smi", NVIDIA_SMI);
        Files.writeString(root.resolve("lost"), "2");
        NvidiaSmi smi = new NvidiaSmi(new Program("nvidia-smi", bounds()));

        smi.execute("GPU-1", List.of("-pl", "500"));

        assertThat(root.resolve("changed")).hasContent("1 -pl 500");
        assertThatThrownBy(() -> smi.execute("GPU-2", List.of("-pl", "500"))).isInstanceOf(IOException.class);
    }

    @Test
    void amdSmiAddsItsStatesToTheGpusOfRocmSmi() {
        FakeTools.write(root, "rocm-smi", """
                echo '{"card0": {"PCI Bus": "0000:13:00.0"}, "card1": {"PCI Bus": "0000:12:00.0"},
                       "card2": {"PCI Bus": "0000:11:00.0"}, "card3": {"PCI Bus": "0000:10:00.0"}}'
                """);
        FakeTools.write(root, "amd-smi", """
                case "$*" in
                  static*) echo '[{"bus": {"bdf": "0000:10:00.0"}}, {"bus": {"bdf": "0000:11:00.0"}},
                                  {"bus": {"bdf": "0000:12:00.0"}}, {"bus": {"bdf": "0000:13:00.0"}}]' ;;
                  *--ecc*) echo '[{"gpu": 0, "ecc": {"total_uncorrectable_count": 2}},
                                  {"gpu": 3, "ecc": {"total_correctable_count": 9, "total_uncorrectable_count": "N/A"}}]' ;;
                  bad-pages*) echo '[{"gpu": 1, "pending": [{"page_address": 1}], "un_res": "No bad pages found."},
                                     {"gpu": 3, "retired": [{"page_address": 1}], "pending": "No bad pages found."}]' ;;
                  *--throttle*) echo '[{"gpu": 2, "throttle": {"hbm_thermal_violation_status": "ACTIVE"}},
                                       {"gpu": 3, "throttle": {"ppt_violation_status": "ACTIVE"}}]' ;;
                esac
                """);

        DeviceWatch watch = watch(new AmdSource(bounds(), new PlainKernel("", -1)));

        assertThat(watch.snapshot().faults())
                .isEqualTo(Map.of(3, "uncorrectable errors: 2", 2, "a page is to be retired"));
        assertThat(degraded(watch)).isEqualTo("device 1: it is too hot, and the hardware has slowed it (hbm_thermal)");
    }

    @Test
    void anNpuWithMemoryErrorsIsQuarantinedAndOneWithAWarningIsNamed() {
        FakeTools.write(root, "npu-smi", """
                if [ "$3" = ecc ]; then printf '\\tHBM Single Bit Error Count : 7\\n\\tHBM Double Bit Error Count : %s\\n' "$5"; exit; fi
                echo '| NPU Name | Health       | Power(W) Temp(C)           |
                      | Chip     | Bus-Id       | AICore(%) HBM-Usage(MB)    |
                      | 0 910B3  | Warning      | 90.1 35                    |
                      | 0        | 0000:9D:00.0 | 0 3100 / 65536             |
                      | 1 910B3  | OK           | 90.1 35                    |
                      | 0        | 0000:9F:00.0 | 0 3100 / 65536             |'
                """);
        DeviceSource source = new AscendSource(bounds(), new PlainKernel("", -1), root.resolve("hccn.conf"));

        DeviceWatch watch = watch(source);
        watch.refresh(source);

        assertThat(watch.snapshot().faults()).isEqualTo(Map.of(1, "uncorrectable memory errors: 1"));
        assertThat(degraded(watch)).startsWith("device 0: its health is Warning");
    }
}
