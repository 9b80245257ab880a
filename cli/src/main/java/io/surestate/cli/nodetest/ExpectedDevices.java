package io.surestate.cli.nodetest;

import io.surestate.api.v1.Device;
import io.surestate.api.v1.DeviceKind;
import io.surestate.command.input.Values;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Holds one value of {@code --expect-devices}, such as {@code gpu:h100:8}. An empty model stands for any. Pure. */
record ExpectedDevices(String text, DeviceKind kind, String model, int count) {
    private static final Pattern FORM = Pattern.compile("(?i)(gpu|npu|dpu|fpga|qpu):(?:([a-z0-9][^:]*):)?([0-9]{1,4})");

    static ExpectedDevices parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            throw Values.bad(
                    "--expect-devices",
                    text,
                    "KIND:COUNT or KIND:MODEL:COUNT, such as gpu:h100:8, of gpu, npu, dpu, fpga or qpu");
        }
        return new ExpectedDevices(
                parts.group(),
                DeviceKind.valueOf("DEVICE_KIND_" + parts.group(1).toUpperCase(Locale.ROOT)),
                Optional.ofNullable(parts.group(2)).orElse(""),
                Integer.parseInt(parts.group(3)));
    }

    boolean isMetBy(List<Device> devices) {
        return count
                == devices.stream()
                        .filter(device -> device.getKind() == kind)
                        .filter(device -> words(device.getModel()).contains(words(model)))
                        .count();
    }

    /** Models match by whole words, so that an A100 is no A10. */
    private static String words(String model) {
        return (" " + model + " ").toLowerCase(Locale.ROOT).replaceAll("[^a-z0-9]+", " ");
    }
}
