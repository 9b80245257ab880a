package io.surestate.command.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.surestate.api.v1.PageInfo;
import io.surestate.command.Caller;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PageIteratorTest {
    private final BlockingQueue<String> requested = new LinkedBlockingQueue<>();

    /** Each page is the token of the next, and the third is the last, unless it fails. */
    private PageIterator<String> pages(boolean readsAhead, boolean fails) {
        return new PageIterator<>(
                page -> {
                    requested.add(page.getToken());
                    if (fails && page.getToken().equals("xx")) {
                        throw new IllegalStateException("expired");
                    }
                    return page.getToken().equals("xx") ? "" : page.getToken() + "x";
                },
                token -> PageInfo.newBuilder().setNextPageToken(token).build(),
                Caller.SELF,
                readsAhead);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachPageIsRequestedOnceAndInOrder(boolean readsAhead) {
        assertThat(pages(readsAhead, false)).toIterable().containsExactly("x", "xx", "");
        assertThat(requested).containsExactly("", "x", "xx");
    }

    @Test
    void theNextPageIsRequestedBeforeItIsNeededAndFailsOnlyThen() throws InterruptedException {
        PageIterator<String> pages = pages(true, true);

        assertThat(pages.next() + " " + pages.next()).isEqualTo("x xx");
        assertThat(requested.take() + "," + requested.take() + "," + requested.take())
                .isEqualTo(",x,xx");
        assertThatThrownBy(pages::next)
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("expired");
    }
}
