package io.surestate.agent.device;

import io.surestate.agent.environment.AscendChips;
import io.surestate.api.Supernodes;
import io.surestate.api.v1.HcclDevice;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import io.surestate.manifest.hardware.DeviceReading;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Ascend NPUs, with their SuperPoD from {@code npu-smi info -t spod-info} and their addresses from {@code hccn.conf}. Source: the
 * chapter on rank tables of HCCL's manual. Not thread-safe.
 */
final class AscendSource implements DeviceSource {
    private static final int POLLS_UNTIL_QUERY = 60;
    private static final int CONFIGURATION_BYTES_MAX = 1 << 20;
    // A chip outside a SuperPoD has 0xffffffff for these.
    private static final Pattern POD = Pattern.compile("(?m)^\\s*Super Pod ID\\s*:\\s*(?!4294967295)(\\d{1,10})\\s*$");
    private static final Pattern SDID = Pattern.compile("(?m)^\\s*SDID\\s*:\\s*(?!4294967295)(\\d{1,10})\\s*$");
    private static final Pattern ADDRESS =
            Pattern.compile("(?m)^\\s*address_(\\d{1,4})\\s*=\\s*([0-9a-fA-F.:]{2,45})\\s*$");

    private static final Pattern SHARED = Pattern.compile("Device-share Status\\s*:\\s*True");

    private final NpuSmi tool;
    private final DeviceSource npus;
    private final AscendMemoryErrors memory;
    private final Path hccnConf;
    /** Only the fields of the SuperPoD. */
    private final Map<DeviceReading.Chip, HcclDevice> members = new HashMap<>();

    private final Set<DeviceReading.Chip> shared = new HashSet<>();
    private List<DeviceReading.Chip> queried = List.of();
    private int pollsSinceQuery;

    AscendSource(Program.Bounds bounds, KernelView kernel, Path hccnConf) {
        this.tool = new NpuSmi(new Program("npu-smi", bounds));
        this.npus = new SmiSource(SmiSource.Tool.ASCEND, tool.program(), kernel);
        this.memory = new AscendMemoryErrors(tool);
        this.hccnConf = hccnConf;
    }

    @Override
    public String name() {
        return npus.name();
    }

    @Override
    public Finding refresh() {
        Finding finding = npus.refresh();
        if (!(finding instanceof Found found)) {
            return finding;
        }
        queryChips(found.readings().stream()
                .flatMap(reading -> reading.chip().stream())
                .toList());
        Map<Integer, String> addresses = addresses();
        NodeSpec.Builder spec = found.part().toBuilder();
        for (DeviceReading reading : found.readings()) {
            reading.chip()
                    .ifPresent(chip -> spec.getDevicesBuilder(reading.ordinal())
                            .addAllCapabilities(shared.contains(chip) ? List.of(AscendChips.SHARED) : List.of())
                            .setHccl(members.getOrDefault(chip, HcclDevice.getDefaultInstance()).toBuilder()
                                    .setDeviceId(chip.deviceId())
                                    .setDeviceIp(addresses.getOrDefault(chip.deviceId(), ""))));
        }
        List<String> pods = members.values().stream()
                .map(HcclDevice::getSuperPodId)
                .distinct()
                .toList();
        if (pods.size() == 1) {
            spec.addDomainsBuilder().setLevel(Supernodes.SUPERNODE).setName("superpod-" + pods.get(0));
        }
        return new Found(spec.build(), memory.addTo(found.readings()), found.trouble());
    }

    /** Each chip takes calls of its own, so they are asked only when they change, and from time to time. */
    private void queryChips(List<DeviceReading.Chip> chips) {
        if (!chips.equals(queried)) {
            queried = chips;
            members.keySet().retainAll(chips);
        } else if (++pollsSinceQuery < POLLS_UNTIL_QUERY) {
            return;
        }
        pollsSinceQuery = 0;
        for (DeviceReading.Chip chip : chips) {
            if ((!members.containsKey(chip) && !learnSuperPod(chip)) || !learnSharing(chip)) {
                return;
            }
        }
    }

    /** Returns whether the tool has answered in time. */
    private boolean learnSuperPod(DeviceReading.Chip chip) {
        Program.Result result = tool.query("spod-info", chip);
        if (timedOut(result)) {
            return false;
        }
        String text = SmiSource.printed(result).text();
        Matcher pod = POD.matcher(text);
        Matcher sdid = SDID.matcher(text);
        if (pod.find()) {
            members.put(
                    chip,
                    HcclDevice.newBuilder()
                            .setSuperPodId(pod.group(1))
                            .setSuperDeviceId(sdid.find() ? sdid.group(1) : "")
                            .build());
        }
        return true;
    }

    /** Returns whether the tool has answered in time. A failed query leaves the last answer. */
    private boolean learnSharing(DeviceReading.Chip chip) {
        Program.Result result = tool.query("device-share", chip);
        if (result instanceof Program.Output output) {
            if (SHARED.matcher(output.text()).find()) {
                shared.add(chip);
            } else {
                shared.remove(chip);
            }
        }
        return !timedOut(result);
    }

    private static boolean timedOut(Program.Result result) {
        return result instanceof Program.Failed failed && failed.timedOut();
    }

    /** By device id. */
    private Map<Integer, String> addresses() {
        try (InputStream in = Files.newInputStream(hccnConf)) {
            return ADDRESS.matcher(new String(in.readNBytes(CONFIGURATION_BYTES_MAX), StandardCharsets.UTF_8))
                    .results()
                    .collect(Collectors.toMap(
                            line -> Integer.valueOf(line.group(1)), line -> line.group(2), (earlier, later) -> later));
        } catch (IOException notConfigured) {
            return Map.of();
        }
    }
}
