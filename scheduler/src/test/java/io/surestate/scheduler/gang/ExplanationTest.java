package io.surestate.scheduler.gang;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.DeviceKind;
import io.surestate.api.v1.Topology;
import io.surestate.scheduler.capacity.DeviceRequirement;
import io.surestate.scheduler.capacity.ExtendedRequirements;
import io.surestate.scheduler.capacity.Shape;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The smallest change is named also where each amount alone would do. */
class ExplanationTest {
    private static String why(Site site, GroupRequest... groups) {
        GangResult result =
                site.place(new GangRequest(List.of(groups), Topology.getDefaultInstance(), Arrangement.ANY));
        return ((GangResult.Waits) result).reason();
    }

    private static DeviceRequirement line(int count, int milli) {
        return new DeviceRequirement(DeviceKind.DEVICE_KIND_GPU, List.of(), count, milli);
    }

    private static GroupRequest group(String name, int count, DeviceRequirement... lines) {
        return new GroupRequest(name, new Shape(0, 1, List.of(lines)), count, Topology.getDefaultInstance());
    }

    @Test
    void linesThatNoNodeServesTogetherAreExplainedByWhatIsMissing() {
        long free = new Site().freeMilli();
        Site site = new Site();
        assertThat(why(site, group("w", 1, line(5, 1_000), line(4, 1_000))))
                .isEqualTo("group w: 0 of 1 tasks fit; the next would start with 1 device more on n00");
        assertThat(why(site, group("w", 13, line(5, 1_000), line(2, 1_000))))
                .isEqualTo("group w: 12 of 13 tasks fit; the next would start with 6 devices more on n00");
        assertThat(site.freeMilli()).isEqualTo(free);
    }

    @Test
    void namesTheBusyNodeAndNotAnIdleOneThatTakesATaskAlready() {
        Site site = new Site();
        site.fill(5);
        assertThat(why(site, group("w", 12, line(7, 1_000))))
                .isEqualTo("group w: 11 of 12 tasks fit; the next would start with 7 devices more on n05");
    }

    @Test
    void devicesThatAreNotJoinedSaySo() {
        ExtendedRequirements linked =
                new ExtendedRequirements(0, 0, List.of(), List.of(), false, 400_000_000_000L, List.of());
        Shape pair = new Shape(0, 1, List.of(line(2, 1_000)), linked);
        assertThat(why(new Site(), new GroupRequest("w", pair, 1, Topology.getDefaultInstance())))
                .isEqualTo(
                        "group w: 0 of 1 tasks fit; the next would start with devices on n00 that are all joined by 400Gbps");
    }

    @Test
    void sharesThatMustLieOnSeveralDevicesAreNotMetByOne() {
        Site site = new Site();
        site.fill(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10);
        assertThat(why(site, group("a", 1, line(7, 1_000)), group("b", 1, line(2, 400))))
                .isEqualTo(
                        "group b: 0 of 1 tasks fit beside the groups before it; the next would start with 1 device more on n11");
    }

    @Test
    void groupsThatHaveRoomOnlyAloneAreExplainedByTheFirstThatIsLeftOut() {
        Site site = new Site();
        assertThat(why(site, group("a", 12, line(5, 1_000)), group("b", 1, line(4, 1_000))))
                .isEqualTo(
                        "group b: 0 of 1 tasks fit beside the groups before it; the next would start with 1 device more on n00");
    }
}
