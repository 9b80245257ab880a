package io.surestate.testkit.example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.surestate.api.v1.AllocationState;
import io.surestate.api.v1.HoldState;
import io.surestate.api.v1.WatchFilter;
import io.surestate.client.ClusterView;
import io.surestate.testkit.cluster.Api;
import io.surestate.testkit.cluster.ClusterLayout;
import io.surestate.testkit.cluster.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The documented example of a hold. */
class OwnReservationTest {
    private static final Duration SOON = Duration.ofSeconds(90);

    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    @Test
    @Tag("scheduling")
    void holdsDevicesUnderANameThenConfirmsThem() throws Exception {
        ClusterLayout layout = ClusterLayout.of(directory, 1);
        try (ProcessCluster cluster = ProcessCluster.start(layout);
                Api api = Api.of(layout);
                ClusterView view = ClusterView.open(api.client(), WatchFilter.getDefaultInstance(), threads)) {
            cluster.startFakeNodes("fakes", "1x8");
            await().atMost(SOON).until(() -> view.picture().nodes().size() == 1);
            OwnReservation reservation = new OwnReservation(api.client(), view);
            List<HoldState> whileSettling = new ArrayList<>();
            Runnable settle = () -> {
                await().atMost(SOON).until(() -> !view.picture().holds().isEmpty());
                view.picture().holds().forEach(it -> whileSettling.add(it.getState()));
            };
            // On a busy machine the node may be suspected for a moment, and takes nothing then.
            String hold = await().atMost(SOON)
                    .until(() -> reservation.reserve("notebook-7", 2, settle), Optional::isPresent)
                    .orElseThrow();
            assertThat(whileSettling).containsExactly(HoldState.HOLD_STATE_STANDING);
            await().atMost(SOON).until(() -> view.picture().hold(hold).isEmpty());
            assertThat(view.picture()
                            .allocations(
                                    view.picture().nodes().iterator().next().getName()))
                    .singleElement()
                    .satisfies(allocation -> {
                        assertThat(allocation.getName()).isEqualTo("notebook-7");
                        assertThat(allocation.getState()).isEqualTo(AllocationState.ALLOCATION_STATE_BOUND);
                        assertThat(allocation.getClaim().getDevicesCount()).isEqualTo(2);
                    });
            assertThat(reservation.reserve("too-much", 7, () -> {})).isEmpty();
        }
    }
}
