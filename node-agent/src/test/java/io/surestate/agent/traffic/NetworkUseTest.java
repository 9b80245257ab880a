package io.surestate.agent.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Measures a sysfs tree whose links have 400 Gbit/s, every five seconds. */
class NetworkUseTest {
    /** A link carries so many bytes in one percent of an interval. */
    private static final long PERCENT = 2_500_000_000L;

    private static final String SENT = "counters/port_xmit_data";

    @TempDir
    Path sysfs;

    private long nanos;
    private int readsToHang;
    private final List<Runnable> hung = new ArrayList<>();
    private NetworkUse use;

    @BeforeEach
    void start() {
        use = new NetworkUse(sysfs, () -> nanos, read -> {
            if (readsToHang-- > 0) {
                hung.add(read);
            } else {
                read.run();
            }
        });
    }

    private void write(String file, Object text) throws IOException {
        Files.createDirectories(sysfs.resolve(file).getParent());
        Files.writeString(sysfs.resolve(file), text + "\n");
    }

    private void link(String from, String to) throws IOException {
        Files.createDirectories(sysfs.resolve(from).getParent());
        Files.createSymbolicLink(sysfs.resolve(from), Files.createDirectories(sysfs.resolve(to)));
    }

    private String port(String adapter, int number) throws IOException {
        String port = "class/infiniband/" + adapter + "/ports/" + number + "/";
        write(port + "state", "4: ACTIVE");
        write(port + "rate", "400 Gb/sec (4X NDR)");
        return port;
    }

    private String nic(String name) throws IOException {
        write("class/net/" + name + "/device/vendor", "0x15b3");
        write("class/net/" + name + "/speed", 400_000);
        return "class/net/" + name + "/";
    }

    private int poll() {
        nanos += Duration.ofSeconds(5).toNanos();
        use.poll();
        return use.milli();
    }

    /** Takes pairs of a counter and what it counts in one interval. */
    private int after(Object... growth) throws IOException {
        for (int at = 0; at < growth.length; at += 2) {
            write((String) growth[at], 0);
        }
        poll();
        for (int at = 0; at < growth.length; at += 2) {
            write((String) growth[at], growth[at + 1]);
        }
        return poll();
    }

    @ParameterizedTest
    @CsvSource({
        "counters/port_xmit_data, 4",
        "counters/port_rcv_data, 4",
        "hw_counters/tx_bytes, 1",
        "hw_counters/rx_bytes, 1",
        "hw_counters/rx_rdma_ucast_bytes, 1",
        "hw_counters/hw_tx_bytes_cnt, 1",
        "hw_counters/rcvd_bytes, 1",
        "hw_counters/ip6OutOctets, 1",
        "hw_counters/sent_pkts, 1024"
    })
    void eachDriversCounterHasItsUnit(String counter, long bytes) throws IOException {
        String port = port("rdma0", 1);
        write(port + SENT, "N/A (no PMA)");

        assertThat(after(port + counter, 95 * PERCENT / bytes)).isEqualTo(950);
    }

    @Test
    void theBusiestPortCountsInItsBusierDirection() throws IOException {
        String second = port("mlx5_1", 2);
        assertThat(after(
                        port("mlx5_0", 1) + SENT,
                        5 * PERCENT,
                        port("mlx5_1", 1) + SENT,
                        5 * PERCENT,
                        second + SENT,
                        10 * PERCENT,
                        second + "counters/port_rcv_data",
                        15 * PERCENT))
                .isEqualTo(600);
    }

    @ParameterizedTest
    @CsvSource({"0, 40, 400", "40, 40, 400", "90, 40, 900"})
    void roceIsNeitherHiddenByItsInterfaceNorCountedTwice(int ofInterface, int ofPort, int milli) throws IOException {
        String port = port("mlx5_0", 1);
        write(port + "gid_attrs/ndevs/0", "eth0");

        assertThat(after(
                        nic("eth0") + "statistics/tx_bytes",
                        ofInterface * PERCENT,
                        port + SENT,
                        ofPort * PERCENT / 4,
                        port + "hw_counters/tx_bytes",
                        ofPort * PERCENT))
                .isEqualTo(milli);
    }

    @Test
    void softRoceIsEstimatedOnlyIfItsInterfaceCannotBeMeasured() throws IOException {
        String port = port("rxe0", 1);
        String nic = nic("eth0");
        write(port + "gid_attrs/ndevs/0", "eth0");
        write(nic + "mtu", 9_000);
        Object[] traffic = {port + "hw_counters/rcvd_pkts", 80 * PERCENT / 4_096, nic + "statistics/rx_bytes", PERCENT};
        assertThat(after(traffic)).isEqualTo(10);

        write(nic + "speed", -1);
        assertThat(after(traffic)).isEqualTo(800);
    }

    @ParameterizedTest
    @CsvSource({"false, 400", "true, 800"})
    void aPortThatStandsForABondHasTheSpeedOfAllMembers(boolean adapterForEach, int milli) throws IOException {
        String port = port("mlx5_bond_0", 1);
        write(port + "gid_attrs/ndevs/0", "bond0");
        write("class/net/bond0/speed", 800_000);
        write("class/net/bond0/bonding/slaves", "eth0 eth1");
        write(nic("eth0") + "device/infiniband/mlx5_bond_0/node_type", "1: CA");
        write(nic("eth1") + (adapterForEach ? "device/infiniband/mlx5_1/node_type" : "mtu"), 1);

        assertThat(after(port + SENT, 20 * PERCENT)).isEqualTo(milli);
    }

    @Test
    void theVirtualFunctionsOfOneCardAddUp() throws IOException {
        link("class/infiniband/vf0/device/physfn", "pci/a");
        link("class/infiniband/vf1/device/physfn", "pci/a");
        link("class/infiniband/vf2/device/physfn", "pci/b");

        assertThat(after(
                        port("vf0", 1) + SENT,
                        10 * PERCENT,
                        port("vf1", 1) + SENT,
                        10 * PERCENT,
                        port("vf2", 1) + SENT,
                        10 * PERCENT))
                .isEqualTo(800);
    }

    @Test
    void representorsAndPortsThatAreDownDoNotCount() throws IOException {
        String down = port("mlx5_0", 1);
        write(down + "state", "1: DOWN");
        String representor = port("mlx5_1", 7);
        write(representor + "link_layer", "Ethernet");
        write(representor + "cap_mask", "0x00000000");
        write(nic("eth3") + "phys_port_name", "pf0vf3");

        assertThat(after(
                        down + SENT,
                        PERCENT,
                        representor + SENT,
                        PERCENT,
                        "class/net/eth3/statistics/tx_bytes",
                        PERCENT))
                .isZero();
    }

    /** The counter grows by 625,000,000 in an interval for each percent. */
    @ParameterizedTest
    @CsvSource({
        "a wrap, 18446744073084551616 625000000, 0 20",
        "more than 63 bits, 10000000000000000000 10000000001250000000, 0 20",
        "a reset, 625000000 6875000000 5 625000005, 0 100 100 10",
        "several resets, 625000000 6875000000 5 4, 0 100 100 0",
        "a jump, 0 900000000000000000 900000000625000000, 0 0 10",
        "saturation, 0 4294967295 4294967295, 0 0 0",
        "a gap, 0 N/A 62500000000 63125000000, 0 0 0 10"
    })
    void aCounterMayMisbehave(String how, String counts, String expected) throws IOException {
        String counter = port("mlx5_0", 1) + SENT;
        List<String> measured = new ArrayList<>();
        for (String count : counts.split(" ", -1)) {
            write(counter, count);
            measured.add(Integer.toString(poll()));
        }
        assertThat(String.join(" ", measured)).as(how).isEqualTo(expected);
    }

    @Test
    void aHungCardIsAskedOnceAndItsResultExpiresWhileOthersAreMeasured() throws IOException {
        assertThat(after(port("mlx5_0", 1) + SENT, 20 * PERCENT)).isEqualTo(800);
        readsToHang = 1;
        assertThat(List.of(poll(), poll(), poll(), poll(), poll())).containsExactly(800, 800, 800, 800, 0);

        assertThat(after(port("mlx5_1", 1) + SENT, 5 * PERCENT)).isEqualTo(200);
        write(port("mlx5_0", 1) + SENT, 100 * PERCENT);
        assertThat(poll()).isZero();
        hung.get(0).run();
        assertThat(use.milli()).isEqualTo(400);
    }
}
