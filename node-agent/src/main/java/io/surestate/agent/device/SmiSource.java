package io.surestate.agent.device;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.NodeSpec;
import io.surestate.daemon.Program;
import io.surestate.manifest.hardware.AmdSmiJson;
import io.surestate.manifest.hardware.DeviceReading;
import io.surestate.manifest.hardware.Hardware;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HardwareFormat;
import io.surestate.manifest.hardware.HardwareSource;
import io.surestate.manifest.hardware.NvidiaSmiXml;
import io.surestate.manifest.hardware.NvidiaWarnings;
import io.surestate.manifest.hardware.RocmSmiJson;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Lists devices and their links with a vendor's SMI tool. The link matrix is queried when the devices or their links change, and
 * retried periodically after a failure. Not thread-safe.
 */
public final class SmiSource implements DeviceSource {
    private static final int POLLS_UNTIL_RETRY = 60;
    private static final int UNKNOWN = -1;

    private final Tool tool;
    private final Program program;
    private final KernelView kernel;
    private final Predicate<List<DeviceReading>> linksChanged;
    private List<String> wired = List.of();
    private NodeSpec wiring = NodeSpec.getDefaultInstance();
    private String trouble = "";
    private int pollsSinceProblem;

    /** The arguments of a query and the format of its output. */
    record Question(List<String> arguments, Function<HardwareSource, Hardware> reader) {}

    /**
     * A vendor's tool. Immutable.
     *
     * @param links the table of links
     * @param namesNumaNodes whether that table numbers NUMA nodes as the kernel does
     * @param none what the tool says, and fails, where there is no device; empty = no such thing
     */
    public record Tool(String program, Question listing, Question links, boolean namesNumaNodes, String none) {
        static final Tool NVIDIA = new Tool(
                "nvidia-smi",
                new Question(List.of("-q", "-x"), NvidiaSmiXml::readLive),
                new Question(List.of("topo", "-m"), HardwareFormat.NVIDIA_SMI_TOPO::read),
                true,
                "No devices were found");
        static final Tool AMD = new Tool(
                "rocm-smi",
                new Question(RocmSmiJson.ARGUMENTS, HardwareFormat.ROCM_SMI_JSON::read),
                new Question(List.of("--showtopo"), HardwareFormat.ROCM_SMI_TOPO::read),
                true,
                "No AMD GPUs");
        static final Tool ASCEND = new Tool(
                "npu-smi",
                new Question(List.of("info"), HardwareFormat.NPU_SMI_INFO::read),
                new Question(List.of("info", "-t", "topo"), HardwareFormat.NPU_SMI_TOPO::read),
                false,
                "");
        static final Tool AMD_SMI = new Tool(
                "amd-smi",
                new Question(List.of("static", "--asic", "--bus", "--vram", "--json"), AmdSmiJson::devices),
                new Question(List.of("topology", "--json"), AmdSmiJson::topology),
                false,
                "not found in modules");

        /** Exit codes 14 and 15 of nvidia-smi report one faulty GPU (its manual, "RETURN VALUE"); complete output still counts. */
        boolean reportsFaultsAsErrors() {
            return equals(NVIDIA);
        }
    }

    public SmiSource(Tool tool, Program program, KernelView kernel) {
        this(tool, program, kernel, readings -> false);
    }

    /** @param linksChanged is asked once after each listing whether the link matrix must be read again */
    SmiSource(Tool tool, Program program, KernelView kernel, Predicate<List<DeviceReading>> linksChanged) {
        this.linksChanged = linksChanged;
        this.tool = tool;
        this.program = program;
        this.kernel = kernel;
    }

    @Override
    public String name() {
        return tool.program();
    }

    @Override
    public Finding refresh() {
        List<String> listing = tool.listing().arguments();
        Program.Result result =
                tool.reportsFaultsAsErrors() ? new NvidiaSmi(program).query(listing) : program.run(listing);
        if (result instanceof Program.Missing) {
            return new Absent();
        }
        String messages = printed(result).text() + "\n" + printed(result).errors();
        try {
            Hardware listed = read(
                    tool.listing(),
                    result,
                    tool.reportsFaultsAsErrors() ? messages : printed(result).text(),
                    "");
            NodeSpec spec = listed.nodes().get(0).getSpec();
            learnWiring(spec, linksChanged.test(listed.readings()));
            boolean explained = listed.readings().stream()
                    .anyMatch(reading -> !reading.fault().isEmpty());
            return new Found(
                    withLocality(spec),
                    listed.readings(),
                    result instanceof Program.Failed failed && !explained ? failed.reason() : trouble);
        } catch (HardwareException broken) {
            Map<String, String> faults = tool.reportsFaultsAsErrors() ? NvidiaWarnings.faults(messages) : Map.of();
            boolean none = faults.isEmpty() && !tool.none().isEmpty() && messages.contains(tool.none());
            return none
                    ? new Found(NodeSpec.getDefaultInstance(), List.of(), "")
                    : new Failed(String.valueOf(broken.getMessage()), faults);
        }
    }

    /** Whatever the exit code was. */
    static Program.Output printed(Program.Result result) {
        if (result instanceof Program.Failed failed) {
            return failed.printed();
        }
        return result instanceof Program.Output output ? output : new Program.Output("");
    }

    private Hardware read(Question question, Program.Result result, String text, String model) {
        String name = tool.program() + " " + String.join(" ", question.arguments());
        if (result instanceof Program.Output || tool.reportsFaultsAsErrors()) {
            try {
                return question.reader().apply(new HardwareSource(name, text, model));
            } catch (HardwareException broken) {
                if (result instanceof Program.Output) {
                    throw broken;
                }
            }
        }
        throw new HardwareException(result instanceof Program.Failed failed ? failed.reason() : name + ": is gone");
    }

    private void learnWiring(NodeSpec listed, boolean changed) {
        List<Device> whole = listed.getDevicesList().stream()
                .filter(device -> device.getParentPlusOne() == 0)
                .toList();
        List<String> ids = whole.stream().map(Device::getHardwareId).toList();
        boolean failedLongAgo = !trouble.isEmpty() && ++pollsSinceProblem >= POLLS_UNTIL_RETRY;
        boolean same = ids.equals(wired);
        if (same && !changed && !failedLongAgo) {
            return;
        }
        wired = ids;
        pollsSinceProblem = 0;
        // The query fails while a GPU is lost, and the others are still wired as they were.
        wiring = (same || ids.contains("")) && wiring.getDevicesCount() == ids.size()
                ? wiring
                : NodeSpec.getDefaultInstance();
        trouble = "";
        if (whole.isEmpty()) {
            return;
        }
        try {
            Program.Result result = program.run(tool.links().arguments());
            NodeSpec table = read(
                            tool.links(),
                            result,
                            printed(result).text(),
                            whole.stream()
                                    .map(Device::getModel)
                                    .filter(model -> !model.equals("unknown"))
                                    .findFirst()
                                    .orElse(""))
                    .nodes()
                    .get(0)
                    .getSpec();
            if (table.getDevicesCount() == whole.size()) {
                wiring = table;
            } else {
                trouble = tool.program() + " " + String.join(" ", tool.links().arguments()) + ": "
                        + table.getDevicesCount() + " devices (expected: " + whole.size() + ", as many as are listed)";
            }
        } catch (HardwareException broken) {
            trouble = String.valueOf(broken.getMessage());
        }
    }

    private NodeSpec withLocality(NodeSpec listed) {
        NodeSpec.Builder spec = listed.toBuilder().clearNuma().addAllLinks(wiring.getLinksList());
        spec.getDevicesBuilderList()
                .forEach(device -> device.addAllFiles(kernel.files(device.build()))
                        .setNumaNode(numaNodeOf(
                                device.getPciAddress(),
                                device.getParentPlusOne() == 0 ? device.getOrdinal() : device.getParentPlusOne() - 1)));
        return spec.build();
    }

    private int numaNodeOf(String pciAddress, int whole) {
        int known = pciAddress.isEmpty() ? UNKNOWN : kernel.numaOfPci(pciAddress);
        if (known != UNKNOWN) {
            return known;
        }
        return Optional.of(wiring)
                .filter(table -> tool.namesNumaNodes() && whole < table.getDevicesCount())
                .map(table -> table.getDevices(whole).getNumaNode())
                .orElse(UNKNOWN);
    }
}
