package io.surestate.agent.imex;

import io.surestate.agent.device.DaemonProcess;
import io.surestate.agent.oci.CdiSpecs;
import java.nio.file.Path;

/**
 * Knows whether the IMEX daemon is missing on purpose. NVIDIA's DRA driver forbids one on the host, and starts one only on the nodes of a
 * ComputeDomain. One thread calls {@link #refresh}, and any may read the result.
 */
public final class ImexDaemon {
    private final CdiSpecs specs;
    private final DaemonProcess process;
    private volatile boolean awaitsComputeDomain;

    public ImexDaemon(Path proc, CdiSpecs specs) {
        this.specs = specs;
        this.process = new DaemonProcess(proc, "nvidia-imex");
    }

    /** Looks at the node again, and returns what {@link #awaitsComputeDomain} then says. May block. */
    public boolean refresh() {
        boolean awaits = specs.hasComputeDomainDriver() && !process.runs();
        awaitsComputeDomain = awaits;
        return awaits;
    }

    /** Says whether the DRA driver is installed, and no daemon runs. */
    public boolean awaitsComputeDomain() {
        return awaitsComputeDomain;
    }
}
