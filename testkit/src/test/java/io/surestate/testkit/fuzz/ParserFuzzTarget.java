package io.surestate.testkit.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Tee;
import io.surestate.cli.job.submit.BatchScriptFuzzTarget;
import io.surestate.command.CliException;
import io.surestate.manifest.Quantity;
import io.surestate.manifest.dialect.ManifestException;
import io.surestate.manifest.dialect.ManifestReader;
import io.surestate.manifest.hardware.AmdSmiJson;
import io.surestate.manifest.hardware.HardwareException;
import io.surestate.manifest.hardware.HardwareFormat;
import io.surestate.manifest.hardware.HardwareSource;
import io.surestate.manifest.hardware.NvidiaSmiXml;
import io.surestate.manifest.hardware.NvlinkCounters;
import io.surestate.manifest.hardware.NvlinkStatus;
import io.surestate.manifest.kubernetes.ImportOptions;
import io.surestate.manifest.kubernetes.KubernetesImport;
import io.surestate.server.replication.raft.SegmentFuzzTarget;
import io.surestate.testkit.attestation.EvidenceFuzzTarget;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.ToLongBiFunction;

/** The entry point for Jazzer. An input's first line names a parser, which must read the rest or refuse it with its own exception. */
public final class ParserFuzzTarget {
    static final Map<String, Consumer<byte[]>> PARSERS = new TreeMap<>();

    static {
        quantity("bytes", Quantity::bytes, Quantity::formatBytes);
        quantity("cores", Quantity::cpuMillicores, Quantity::formatMilli);
        quantity("bit-rate", Quantity::bitsPerSecond, Quantity::formatBitsPerSecond);
        quantity("duration", Quantity::durationMillis, Quantity::formatDuration);
        for (HardwareFormat format : HardwareFormat.values()) {
            hardware(format.word(), format::read);
        }
        hardware("nvidia-smi-live", NvidiaSmiXml::readLive);
        hardware("amd-smi-static", AmdSmiJson::devices);
        hardware("amd-smi-metric", AmdSmiJson::metrics);
        hardware("amd-smi-topology", AmdSmiJson::topology);
        text("host-list", list -> HardwareFormat.SLURM.read(new HardwareSource("file", "NodeName=" + list, "")));
        text("nvlink", output -> {
            NvlinkCounters.bytes(output);
            NvlinkCounters.errors(output);
            NvlinkStatus.read(output);
        });
        text("job", manifest -> new ManifestReader().readJob("file", manifest));
        text("kubernetes", manifest -> {
            KubernetesImport files = new KubernetesImport(
                    new ImportOptions("/images", false, Map.of(), prefix -> prefix), warning -> {});
            files.add("file", manifest);
            files.jobs();
        });
        text("batch-script", BatchScriptFuzzTarget::read);
        PARSERS.put("log-segment", SegmentFuzzTarget::read);
        PARSERS.put("evidence", EvidenceFuzzTarget::replace);
        PARSERS.put("evidence-sev-snp", edits -> EvidenceFuzzTarget.edit(Tee.TEE_SEV_SNP, edits));
        PARSERS.put("evidence-tdx", edits -> EvidenceFuzzTarget.edit(Tee.TEE_TDX, edits));
        PARSERS.put("evidence-sgx", edits -> EvidenceFuzzTarget.edit(Tee.TEE_SGX, edits));
    }

    private ParserFuzzTarget() {}

    public static void fuzzerTestOneInput(byte[] input) {
        try {
            parse(input);
        } catch (HardwareException | ManifestException | CliException refused) {
            assertThat(refused.getMessage()).isNotBlank();
        }
    }

    /** Returns the first line. */
    static String parse(byte[] input) {
        int end = 0;
        while (end < input.length - 1 && input[end] != '\n') {
            end++;
        }
        String name = new String(input, 0, end, StandardCharsets.US_ASCII);
        if (PARSERS.containsKey(name)) {
            PARSERS.get(name).accept(Arrays.copyOfRange(input, end + 1, input.length));
        }
        return name;
    }

    private static void text(String name, Consumer<String> parser) {
        PARSERS.put(name, bytes -> parser.accept(new String(bytes, StandardCharsets.UTF_8)));
    }

    private static void hardware(String name, Consumer<HardwareSource> parser) {
        text(name, text -> parser.accept(new HardwareSource("file", text, "")));
    }

    /** What is accepted survives formatting. */
    private static void quantity(String name, ToLongBiFunction<String, String> parser, LongFunction<String> format) {
        text(name, text -> {
            long value;
            try {
                value = parser.applyAsLong(name, text);
            } catch (IllegalArgumentException refused) {
                assertThat(refused).hasMessageStartingWith(name + ": ");
                return;
            }
            assertThat(parser.applyAsLong(name, format.apply(value)))
                    .isEqualTo(value)
                    .isNotNegative();
        });
    }
}
