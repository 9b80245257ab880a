package io.surestate.cli.local;

import io.surestate.command.CliException;
import io.surestate.manifest.hardware.FakeNodes;

/** Has what the commands with {@code --fake-nodes} share. */
public final class FakeNodesOption {
    public static final String NAME = "--fake-nodes";
    public static final String FORMS =
            "NxD is N nodes with 64 cores, 512Gi and D GPUs each, in racks of 16. Nxnvl72 is N "
                    + "NVL72 racks, and Nxcloudmatrix384 is N CloudMatrix384 supernodes.";

    private FakeNodesOption() {}

    /** Reads the option's value, or throws a usage error. */
    public static FakeNodes parse(String text) {
        try {
            return FakeNodes.parse(NAME, text);
        } catch (IllegalArgumentException invalid) {
            throw CliException.usage(String.valueOf(invalid.getMessage()));
        }
    }
}
