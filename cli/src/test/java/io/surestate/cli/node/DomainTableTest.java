package io.surestate.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.TopologySummary;
import io.surestate.api.v1.WithheldCause;
import org.junit.jupiter.api.Test;

class DomainTableTest {
    @Test
    void showsEachFigureUnderItsHeading() {
        TopologySummary.Builder summary = TopologySummary.newBuilder();
        summary.addDomainsBuilder()
                .setPath("rack=a")
                .setNodes(18)
                .setDevices(72)
                .setUsed(40)
                .setReserved(16)
                .setOutOfService(4)
                .setFree(12)
                .addReservations("firmware")
                .getLargestGangBuilder()
                .setNodes(3)
                .setDevicesPerNode(4)
                .setDeviceKind("gpu")
                .setUntilMillis(1_800_000_000_000L);
        summary.addWithheldBuilder()
                .setCause(WithheldCause.WITHHELD_CAUSE_BACKFILL)
                .addNodes("a1")
                .addNodes("a2");

        assertThat(DomainTable.show(summary.build()).replaceAll(" {2,}", "|")).isEqualTo("""
                DOMAIN|NODES|DEVICES|USED|RESERVED|OUT OF SERVICE|FREE|LARGEST GANG|RESERVATIONS
                rack=a|18|72|40|16|4|12|3 nodes x 4 gpu until 2027-01-15 08:00:00 UTC|firmware
                total|0|0|0|0|0|0|none|-

                Reserved for the first waiting job: a[1-2]
                """);
    }
}
