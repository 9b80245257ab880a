package io.surestate.server.subsystem.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.api.v1.Job;
import io.surestate.statemachine.AppliedEntry;
import io.surestate.statemachine.state.Change;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchFeedTest {
    private static final int KILOBYTE = 1 << 10;

    private final WatchFeed feed = new WatchFeed(1_000, 1_000, 100 * KILOBYTE);

    private void apply(long revision, int bytes) {
        Job job = Job.newBuilder().setName("x".repeat(bytes)).build();
        feed.applied(List.of(new AppliedEntry(revision, revision, List.of(), List.of(new Change.JobPut(job)))));
    }

    @Test
    void keepsNoMoreBytesThanItsLimit() {
        for (int revision = 1; revision <= 50; revision++) {
            apply(revision, 10 * KILOBYTE);
        }
        assertThat(feed.oldest()).isEqualTo(41);
        assertThat(feed.after(41, 100))
                .hasValueSatisfying(kept -> assertThat(kept).hasSize(9));
        assertThat(feed.after(40, 100)).isEmpty();
        // Who is this far behind is about to lose its place.
        assertThat(feed.edge()).isEqualTo(43);
    }

    @Test
    void aChangeLargerThanTheLimitIsNotKept() {
        apply(1, KILOBYTE);
        apply(2, 200 * KILOBYTE);
        assertThat(feed.oldest()).isEqualTo(2);
        apply(3, KILOBYTE);
        assertThat(feed.after(2, 100))
                .hasValueSatisfying(kept -> assertThat(kept).hasSize(1));
    }
}
