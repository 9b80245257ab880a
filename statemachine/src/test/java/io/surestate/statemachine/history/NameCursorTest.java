package io.surestate.statemachine.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.surestate.api.limits.ApiLimits;
import io.surestate.statemachine.row.HistoryRows;
import io.surestate.statemachine.state.value.Ids;
import io.surestate.statemachine.store.Family;
import io.surestate.statemachine.store.InMemoryStateStore;
import io.surestate.statemachine.store.RowReader;
import io.surestate.statemachine.store.StoreBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NameCursorTest {
    private static final List<String> TENANTS = List.of("ml", "ml2", "a", "none");

    private static ByteString value(String uid) {
        return ByteString.copyFrom(new byte[Long.BYTES]).concat(ByteString.copyFromUtf8(uid));
    }

    /** A tenant has several batches of rows for a short prefix, and many jobs share a name. */
    @ParameterizedTest
    @ValueSource(strings = {"1", "12", "123", "1234", "9", "x"})
    void afterEnoughOtherNamesItSkipsExactlyAsAPlainFilterDoes(String prefix) {
        Random random = new Random(1);
        StoreBatch batch = new StoreBatch();
        List<String> uids = new ArrayList<>();
        TreeSet<String> expected = new TreeSet<>();
        for (int n = 0; n < 6_000; n++) {
            // The second half follows a restore, which raises the log index to ten times the wall clock.
            long first = n < 3_000 ? 1 : 18_000_000_000_000L;
            String uid = Ids.of(first + n / 3 * 1_000_003L, n % 3 * 0x7f_ffff);
            String tenant = TENANTS.get(random.nextInt(3));
            String name = Integer.toString(random.nextInt(2_000));
            batch.put(Family.HISTORY, HistoryRows.named(tenant, name, uid), value(uid));
            uids.add(uid);
            if (name.startsWith(prefix)) {
                expected.add(uid);
            }
        }
        InMemoryStateStore store = new InMemoryStateStore();
        store.write(batch);

        for (Order order : Order.values()) {
            NameCursor cursor = new NameCursor(store, TENANTS, prefix, order);
            IntStream.range(0, 30).forEach(miss -> cursor.examined("other"));
            List<String> positions = uids.stream().sorted(order).toList();

            assertThat(positions.stream().map(cursor::seek).toList())
                    .isEqualTo(positions.stream()
                            .map(UidCursor.of(expected, order)::seek)
                            .toList());
        }
    }

    @Test
    void withTooManyMatchesItStopsReadingAndLetsEveryJobPass() {
        Endless store = new Endless();
        NameCursor cursor = new NameCursor(store, TENANTS, "job-", Order.NEWEST_FIRST);

        IntStream.range(0, 20_000).forEach(miss -> cursor.examined("other"));

        assertThat(store.rows).isEqualTo(ApiLimits.NAME_MATCHES_MAX);
        assertThat(cursor.seek(Ids.of(7, 0))).contains(Ids.of(7, 0));
    }

    /** Gives every scan as many rows as it takes. */
    private static final class Endless implements RowReader {
        private final ByteString value = value(Ids.of(1, 0));
        private int rows;

        @Override
        public Optional<ByteString> get(Family family, ByteString key) {
            return Optional.of(value);
        }

        @Override
        public void scan(Family family, ByteString prefix, ByteString from, RowVisitor visitor) {
            do {
                rows++;
            } while (visitor.row(prefix, value));
        }

        @Override
        public void scanBack(Family family, ByteString prefix, ByteString before, RowVisitor visitor) {
            scan(family, prefix, before, visitor);
        }
    }
}
