package io.surestate.cli.resident;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ListingTurnsTest {
    private long nanos;
    private final ListingTurns turns = new ListingTurns(1, () -> nanos);

    private ListingTurns.Listing begin() {
        ListingTurns.Listing listing = turns.open();
        listing.request();
        return listing;
    }

    private static ListingTurns.Listing holder(List<ListingTurns.Listing> listings) {
        List<ListingTurns.Listing> holders =
                listings.stream().filter(ListingTurns.Listing::hasTurn).toList();
        assertThat(holders).hasSize(1);
        return holders.get(0);
    }

    @Test
    void aShortListWaitsForOnePageOfManyLongOnes() {
        List<ListingTurns.Listing> longOnes =
                Stream.generate(this::begin).limit(50).toList();
        for (int page = 0; page < 200; page++) {
            holder(longOnes).request();
        }

        ListingTurns.Listing newcomer = begin();
        assertThat(newcomer.hasTurn()).isFalse();
        holder(longOnes).request();

        assertThat(newcomer.hasTurn()).isTrue();
    }

    @Test
    void aLongListGoesOnBesideAnyNumberOfShortOnes() {
        ListingTurns.Listing longOne = begin();
        List<ListingTurns.Listing> shortOnes = new ArrayList<>();
        Stream.generate(this::begin).limit(50).forEach(shortOnes::add);

        longOne.request();
        assertThat(longOne.hasTurn()).isTrue();
        longOne.request();
        holder(shortOnes).close();

        assertThat(longOne.hasTurn()).isTrue();
    }

    @Test
    void aCommandThatWaitsForItsServerLosesItsTurn() throws InterruptedException {
        ListingTurns.Listing stuck = begin();
        nanos += ListingTurns.TURN_MAX.toNanos();

        turns.open().await();

        assertThat(stuck.hasTurn()).isFalse();
    }

    @Test
    void aCommandThatHasEndedGetsNoTurn() {
        ListingTurns.Listing first = begin();
        ListingTurns.Listing interrupted = begin();
        ListingTurns.Listing last = begin();

        interrupted.close();
        first.close();

        assertThat(last.hasTurn()).isTrue();
    }
}
