package io.surestate.server.provider;

import io.surestate.api.Names;
import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Chassis power through {@code ipmitool}, which reads the password from its file.
 *
 * @param bmcs {@code host} or {@code host:port}, by node
 * @param cipherSuite 0 = the tool's choice
 */
record IpmiSwitch(Map<String, String> bmcs, String user, Path passwordFile, int cipherSuite, Duration timeLimit)
        implements PowerSwitch {
    private static final Pattern ADDRESS = Pattern.compile("(\\w[\\w.-]*|\\[[0-9a-fA-F:.]+])(?::([0-9]{1,5}))?");

    static boolean isAddress(String text) {
        return ADDRESS.matcher(text).matches();
    }

    @Override
    public boolean isOff(String node) throws IOException {
        String said = power(node, "status").strip();
        if (!said.endsWith("Power is on") && !said.endsWith("Power is off")) {
            throw new IOException(Names.message("ipmitool", said, "Chassis Power is on, or off"));
        }
        return said.endsWith("off");
    }

    @Override
    public void on(String node) throws IOException {
        power(node, "on");
    }

    @Override
    public void off(String node, boolean force) throws IOException {
        power(node, force ? "off" : "soft");
    }

    private String power(String node, String verb) throws IOException {
        Matcher address = ADDRESS.matcher(bmcs.getOrDefault(node, ""));
        if (!address.matches()) {
            throw new IOException("no BMC is configured for it");
        }
        List<String> arguments = new ArrayList<>(List.of(
                "-H", address.group(1).replaceAll("[\\[\\]]", ""),
                "-I", "lanplus",
                "-p", Objects.requireNonNullElse(address.group(2), "623"),
                "-U", user,
                "-f", passwordFile.toString()));
        if (cipherSuite != 0) {
            arguments.addAll(List.of("-C", Integer.toString(cipherSuite)));
        }
        arguments.addAll(List.of("chassis", "power", verb));
        Program.Result result = new Program("ipmitool", Program.Bounds.ofSystem(timeLimit)).run(arguments);
        if (result instanceof Program.Output output) {
            return output.text();
        }
        throw new IOException(result instanceof Program.Failed failed ? failed.reason() : "ipmitool: not installed");
    }
}
