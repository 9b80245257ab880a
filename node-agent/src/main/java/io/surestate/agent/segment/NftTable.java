package io.surestate.agent.segment;

import io.surestate.daemon.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The node's table in the kernel. It outlasts the agent, and so does the file that says it may exist. Not thread-safe; blocks. */
final class NftTable {
    private static final int REASON_CHARS_MAX = 200;

    private final Program nft;
    private final String name;
    private final Path file;
    private String loaded = "";

    NftTable(Program nft, String name, Path file) {
        this.nft = nft;
        this.name = name;
        this.file = file;
    }

    String name() {
        return name;
    }

    boolean mayExist() {
        return Files.exists(file);
    }

    /** False also after a firewall's {@code flush ruleset}; the next {@link #load} then restores it. */
    boolean verify() {
        boolean exists = nft.run(List.of("list", "chain", "inet", name, "refuse")) instanceof Program.Output;
        loaded = exists ? loaded : "";
        return exists;
    }

    /** Replaces all rules, or none. */
    void load(String rules) throws IOException {
        if (rules.equals(loaded)) {
            return;
        }
        boolean existed = mayExist();
        try {
            run(rules);
        } catch (IOException e) {
            if (!existed) {
                Files.deleteIfExists(file);
            }
            throw e;
        }
        loaded = rules;
    }

    void remove() throws IOException {
        if (mayExist()) {
            run(Ruleset.removal(name));
            loaded = "";
            Files.delete(file);
        }
    }

    private void run(String script) throws IOException {
        Program.Result result =
                nft.run(List.of("-f", Files.writeString(file, script).toString()));
        if (result instanceof Program.Failed failed) {
            String reason = failed.printed()
                    .errors()
                    .lines()
                    .filter(line -> line.contains("Error: "))
                    .map(line -> line.substring(line.indexOf("Error: ")))
                    .findFirst()
                    .orElse(failed.reason());
            throw new IOException(
                    "network.isolate: nft cannot load the rules: "
                            + reason.substring(0, Math.min(reason.length(), REASON_CHARS_MAX))
                            + " (expected: Linux 5.13 or newer with nftables, conntrack and NAT, and an agent that runs as root)");
        }
        if (result instanceof Program.Missing) {
            throw new IOException("network.isolate: nft is missing on this node (expected: nftables 1.0 or newer)");
        }
    }
}
