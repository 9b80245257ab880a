package io.surestate.agent.discovery;

import io.surestate.api.v1.Nic;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Network cards as the kernel shows them: those that are hardware, and of a machine that has none, such as a container, all but the
 * loopback. An RDMA adapter without a network interface is one by its own name. What only manages a card is none. Stateless.
 */
public final class SysfsNics {
    private static final long BITS_PER_MEGABIT = 1_000_000;
    private static final long MEGABITS_MAX = 10_000_000;

    /** The kernel names so the end of a function at a card's embedded switch (Linux, Documentation/networking/representors.rst). */
    private static final Pattern REPRESENTOR = Pattern.compile("(c[0-9]+)?pf[0-9]+((vf|sf)[0-9]+)?");

    private SysfsNics() {}

    /** In the order of their names. */
    public static List<Nic> read(Path sysfs) {
        List<Nic> all = new ArrayList<>();
        Set<Path> interfaces = new HashSet<>();
        for (Path nic : cardsAmong(SysfsFiles.list(sysfs.resolve("class/net")))) {
            SysfsFiles.real(nic.resolve("device")).ifPresent(interfaces::add);
            all.add(nic(sysfs, nic));
        }
        for (Path adapter : SysfsFiles.list(sysfs.resolve("class/infiniband"))) {
            boolean shown = SysfsFiles.real(adapter.resolve("device"))
                    .filter(interfaces::contains)
                    .isPresent();
            if (!shown && SysfsRdma.carriesRdma(sysfs, adapter)) {
                all.add(common(adapter)
                        .addAllFiles(files(sysfs, adapter))
                        .setRdma(true)
                        .setBitsPerSecond(rate(adapter))
                        .build());
            }
        }
        all.sort(Comparator.comparing(Nic::getName));
        return List.copyOf(all);
    }

    /** Returns those of a machine's interfaces that count as cards. */
    public static List<Path> cardsAmong(List<Path> interfaces) {
        List<Path> hardware = interfaces.stream()
                .filter(nic -> Files.exists(nic.resolve("device")))
                .toList();
        return hardware.isEmpty()
                ? interfaces.stream().filter(nic -> !name(nic).equals("lo")).toList()
                : hardware.stream()
                        .filter(nic -> !REPRESENTOR
                                .matcher(SysfsFiles.text(nic.resolve("phys_port_name")))
                                .matches())
                        .toList();
    }

    /** Returns the bits per second of an interface, or 0 if it is down or does not tell. */
    public static long speed(Path nic) {
        return Math.max(0, Math.min(MEGABITS_MAX, SysfsFiles.number(nic.resolve("speed"), 0))) * BITS_PER_MEGABIT;
    }

    private static Nic nic(Path sysfs, Path nic) {
        List<Path> adapters = SysfsFiles.list(nic.resolve("device/infiniband")).stream()
                .filter(adapter -> SysfsRdma.carriesRdma(sysfs, adapter))
                .toList();
        long speed = speed(nic);
        return common(nic)
                .setRdma(!adapters.isEmpty())
                .addAllFiles(adapters.isEmpty() ? List.of() : files(sysfs, nic))
                .setBitsPerSecond(speed > 0 || adapters.isEmpty() ? speed : rate(adapters.get(0)))
                .build();
    }

    private static Nic.Builder common(Path device) {
        return Nic.newBuilder()
                .setName(name(device))
                .setPciAddress(SysfsFiles.pciAddress(device.resolve("device")))
                .setNumaNode((int) SysfsFiles.number(device.resolve("device/numa_node"), -1));
    }

    /** Those through which programs speak to the adapter without the kernel, and to its connection manager. */
    private static List<String> files(Path sysfs, Path card) {
        List<String> files = new ArrayList<>();
        for (Path verbs : SysfsFiles.list(sysfs.resolve("class/infiniband_verbs"))) {
            boolean same = name(verbs).startsWith("uverbs")
                    && SysfsFiles.real(verbs.resolve("device")).equals(SysfsFiles.real(card.resolve("device")));
            if (same) {
                files.add("/dev/infiniband/" + name(verbs));
            }
        }
        if (!files.isEmpty()) {
            files.add("/dev/infiniband/rdma_cm");
        }
        return files;
    }

    /** Returns the rate of its fastest port. A port that is down shows a rate too, which does not count. */
    private static long rate(Path adapter) {
        return SysfsFiles.list(adapter.resolve("ports")).stream()
                .filter(port -> !SysfsFiles.text(port.resolve("state")).endsWith("DOWN"))
                .mapToLong(SysfsNics::portRate)
                .max()
                .orElse(0);
    }

    /** The bits per second of an RDMA port, from a line such as {@code 400 Gb/sec (4X NDR)}; 0 = unknown. */
    public static long portRate(Path port) {
        String rate = SysfsFiles.text(port.resolve("rate"));
        return rate.matches("[0-9]{1,5}(\\.[0-9])? Gb/sec.*")
                ? Math.round(Double.parseDouble(rate.substring(0, rate.indexOf(' '))) * 1_000) * BITS_PER_MEGABIT
                : 0;
    }

    private static String name(Path device) {
        return String.valueOf(device.getFileName());
    }
}
