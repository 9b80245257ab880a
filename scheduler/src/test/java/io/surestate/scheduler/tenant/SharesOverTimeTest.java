package io.surestate.scheduler.tenant;

import static io.surestate.scheduler.cluster.TestCluster.HOUR;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tenants that always have work waiting get GPU hours by their weights, whatever the size of their jobs. */
class SharesOverTimeTest {
    private static final long WEEK = 7 * 24 * HOUR;
    private static final int SEEDS = 3;
    private static final double POINTS_MAX = 3;

    @Test
    void gangsGetNoMoreThanTheirShare() {
        List<ShareReplay.Tenant> tenants = ShareReplay.tenants("3 NODES 1 NODES 1 HALVES");
        assertThat(new ShareReplay(8, tenants, 1).run(WEEK / 2).error(tenants)).isLessThan(POINTS_MAX);
    }

    @Tag("scheduling")
    @ParameterizedTest
    @CsvSource({
        "8, 3 ELASTIC 1 HALVES 1 GPUS",
        "12, 1 GANGS 1 GPUS 1 ARRAYS 1 ELASTIC",
        "16, 5 GPUS 2 HALVES 1 MIXED",
        "24, 3 NODES 1 GANGS 1 ELASTIC",
        "12, 4 GANGS 3 GANGS 2 NODES 1 ARRAYS",
        "8, 1 HALVES 1 HALVES 1 NODES"
    })
    void eachTenantIsCloseToItsWeightForAWeek(int nodes, String mix) {
        List<ShareReplay.Tenant> tenants = ShareReplay.tenants(mix);
        for (int seed = 101; seed < 101 + SEEDS; seed++) {
            ShareReplay.Result result = new ShareReplay(nodes, tenants, seed).run(WEEK);
            assertThat(result.error(tenants))
                    .as("%s with seed %d", result, seed)
                    .isLessThan(POINTS_MAX);
        }
    }
}
