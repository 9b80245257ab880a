package io.surestate.manifest.hardware;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The output of {@code nvidia-smi -q -x}, split into its XML and the messages around it.
 *
 * @param gpus with an empty element for each GPU that only a message names
 * @param faults from the messages, by PCI address
 */
record NvidiaLog(List<XmlElement> gpus, Map<String, String> faults) {
    private static final String END = "</nvidia_smi_log>";
    private static final Set<String> PROCESS_LISTS = Set.of("<processes>", "<accounted_processes>");

    static NvidiaLog of(HardwareSource source) {
        String text = withoutProcesses(source.text());
        int begin = Math.max(0, text.indexOf('<'));
        int close = text.lastIndexOf(END);
        int end = close < 0 ? text.length() : close + END.length();
        XmlElement log = XmlTree.read(
                new HardwareSource(source.name(), text.substring(begin, end), source.model()), "nvidia_smi_log");
        Map<String, String> faults =
                NvidiaWarnings.faults(String.join("\n", text.substring(0, begin), log.text(), text.substring(end)));
        List<XmlElement> gpus = new ArrayList<>(log.all("gpu").toList());
        int listed = gpus.size();
        Set<String> addresses = gpus.stream().map(NvidiaLog::address).collect(Collectors.toSet());
        faults.keySet().stream()
                .filter(address -> !addresses.contains(address))
                .forEach(address -> gpus.add(new XmlElement("gpu", log.line(), Map.of("id", address), List.of(), "")));
        if (gpus.size() > listed) {
            gpus.sort(Comparator.comparing(NvidiaLog::address));
        }
        String attached = log.textAt("attached_gpus");
        // The message about a lost GPU may lack its address.
        if (!NvidiaWarnings.namesLostGpu(text.substring(0, begin))
                && !attached.equals(Integer.toString(listed))
                && !attached.equals(Integer.toString(gpus.size()))) {
            throw source.at(log.line(), "attached_gpus", attached, listed + ", as many as there are");
        }
        return new NvidiaLog(List.copyOf(gpus), faults);
    }

    /** Users choose the names of their processes, which need not be valid XML. Every line keeps its number. */
    private static String withoutProcesses(String text) {
        StringBuilder kept = new StringBuilder();
        String closing = "";
        for (String line : text.split("\n", -1)) {
            String tag = line.strip();
            if (tag.equals(closing)) {
                closing = "";
            }
            if (closing.isEmpty()) {
                kept.append(line);
                closing = PROCESS_LISTS.contains(tag) ? tag.replace("<", "</") : "";
            }
            kept.append('\n');
        }
        return kept.toString();
    }

    static String address(XmlElement gpu) {
        return Amounts.pciAddress(gpu.attribute("id"));
    }
}
