package io.surestate.agent.device;

import io.surestate.api.v1.Device;
import java.util.List;

/** Device properties that come from the kernel rather than the vendor's tool. Thread-safe. */
public interface KernelView {
    /** The NUMA node of a PCI address, -1 = unknown. */
    int numaOfPci(String address);

    /** What is opened to use the device; none = unknown. */
    List<String> files(Device device);

    /** Returns how much of the device's memory is the kernel's page cache. */
    default long pageCacheBytes(Device device) {
        return 0;
    }

    default boolean hasProcess(long pid) {
        return ProcessHandle.of(pid).isPresent();
    }
}
