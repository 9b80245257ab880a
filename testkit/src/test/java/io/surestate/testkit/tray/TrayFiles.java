package io.surestate.testkit.tray;

import io.surestate.testkit.cluster.UserShell;
import io.surestate.testkit.example.Repository;
import io.surestate.testkit.tray.Tray.Setup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes the files and tools of a tray, which the script {@code enter.sh} puts in place of this machine's. */
record TrayFiles(Tray tray, Setup setup, FileTree files) {
    private static final String DRIVER = "proc/driver/nvidia/";

    /** Writes them all, and returns the command that runs its further arguments on the tray. */
    List<String> write() throws IOException {
        processors();
        driver();
        new NetworkFiles(files).write(tray);
        tools();
        files.write("cdi/k8s.device-plugin.nvidia.com-gpu.yaml", """
                kind: k8s.device-plugin.nvidia.com/gpu
                devices: [{name: %s, containerEdits: {deviceNodes: [{path: /dev/nvidia0}]}}]
                containerEdits: {mounts: [{hostPath: /dev/stand-ins/libcuda.so.1, containerPath: /usr/lib/libcuda.so.1}]}
                """.formatted(tray.uuid(0)));
        if (setup == Setup.DRA) {
            files.write("cdi/k8s.compute-domain.nvidia.com-device_base.yaml", """
                    kind: k8s.compute-domain.nvidia.com/device
                    devices: [{name: all, containerEdits: {deviceNodes: [{path: /dev/nvidia0}]}}]
                    """);
        } else {
            files.device("dev/nvidia-caps-imex-channels/channel0");
        }
        Path enter = Repository.file("testkit/src/test/resources/tray/enter.sh");
        return List.of(
                "unshare",
                "--mount",
                "--pid",
                "--mount-proc",
                "--kill-child",
                "sh",
                enter.toString(),
                files.root().toString(),
                setup == Setup.DRA ? "no" : "yes");
    }

    private void processors() throws IOException {
        String cpus = tray.sockets().stream().map(Tray.Socket::cpus).collect(Collectors.joining(","));
        files.write("sys/devices/system/cpu/online", cpus);
        List<String> withMemory = new ArrayList<>();
        long total = 0;
        for (int id = 0; id < tray.numaNodes(); id++) {
            String node = "sys/devices/system/node/node" + id;
            boolean socket = id < tray.sockets().size();
            long mebibytes = socket ? tray.sockets().get(id).mebibytes() : gpuMebibytesIn(id);
            files.write(node + "/cpulist", socket ? tray.sockets().get(id).cpus() : "");
            files.write(node + "/meminfo", "Node " + id + " MemTotal: " + (mebibytes << 10) + " kB");
            total += mebibytes;
            if (mebibytes > 0) {
                withMemory.add(Integer.toString(id));
            }
        }
        files.write("proc/meminfo", "MemTotal: %d kB\nMemAvailable: %1$d kB".formatted(total << 10));
        files.write("status", "Cpus_allowed_list:\t" + cpus + "\nMems_allowed_list:\t" + String.join(",", withMemory));
    }

    private long gpuMebibytesIn(int numaNode) {
        return Tray.gpuIndexes()
                .filter(gpu -> tray.numaMode())
                .mapToLong(gpu -> {
                    int offset = numaNode - Tray.firstNumaNodeOf(gpu);
                    int instances = Tray.instancesOf(gpu, setup);
                    if (offset < 0 || offset >= Math.max(1, instances)) {
                        return 0;
                    }
                    return instances == 0
                            ? tray.gpus().mebibytes()
                            : tray.gpus().instance().mebibytes();
                })
                .sum();
    }

    private void driver() throws IOException {
        files.write("proc/devices", "195 nvidia\n503 nvidia-caps\n504 nvidia-caps-imex-channels");
        files.write(
                DRIVER + "params",
                "ImexChannelCount: 2048\nCoherentGPUMemoryMode: \"" + (tray.numaMode() ? "" : "driver") + "\"");
        for (String name : List.of("nvidiactl", "nvidia-uvm", "nvidia-uvm-tools")) {
            files.device("dev/" + name);
        }
        for (int gpu : Tray.gpuIndexes().toArray()) {
            String address = tray.gpus().addresses().get(gpu);
            files.device("dev/nvidia" + gpu);
            files.write("sys/bus/pci/devices/" + address + "/numa_node", Tray.socketOf(gpu));
            files.write(DRIVER + "gpus/" + address + "/information", "Device Minor: \t " + gpu);
            String status = DRIVER + "gpus/" + address + "/numa_status";
            if (tray.numaMode() && Tray.instancesOf(gpu, setup) > 0) {
                files.unreadable(status);
            } else if (tray.numaMode()) {
                files.write(status, "Node:      " + Tray.firstNumaNodeOf(gpu) + "\nStatus:    online");
            }
        }
        StringBuilder minors = new StringBuilder("config 1\nmonitor 2\n");
        for (int instance = 1; instance <= Tray.instancesOf(0, setup); instance++) {
            int minor = 3 + 9 * instance;
            minors.append(
                    "gpu0/gi%1$d/access %2$d\ngpu0/gi%1$d/ci0/access %3$d\n".formatted(instance, minor, minor + 1));
            files.device("dev/nvidia-caps/nvidia-cap" + minor);
            files.device("dev/nvidia-caps/nvidia-cap" + (minor + 1));
        }
        files.write("proc/driver/nvidia-caps/mig-minors", minors);
    }

    /** A test changes an answer of {@code nvidia-smi} by replacing the file in {@code answers} that is named after the arguments. */
    private void tools() throws IOException {
        for (Map.Entry<String, String> answer :
                new SmiOutput(tray, setup).byArguments().entrySet()) {
            files.write("answers/" + answer.getKey(), answer.getValue());
        }
        UserShell.script(files.withParents("bin/nvidia-smi"), "exec cat \"" + files.root() + "/answers/$*\"");
        UserShell.script(files.withParents("bin/dmesg"), "");
        UserShell.script(files.withParents("bin/ethtool"), "");
    }
}
