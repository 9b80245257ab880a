package io.surestate.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.Identity;
import io.surestate.api.v1.PageRequest;
import io.surestate.api.v1.ReadOptions;
import io.surestate.server.error.Refused;
import io.surestate.server.fixture.LoneServer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class PagesTest {
    private static final ReadOptions STALE =
            ReadOptions.newBuilder().setStale(true).build();

    private final LoneServer server = LoneServer.leading();
    private long nanos;
    private final Pages pages =
            new Pages(new Reads(server.core().applyLoop().views(), server.core().readIndex()), () -> nanos);

    private static <T> T as(String principal, Supplier<T> call) {
        Context caller = Callers.with(
                Context.current(), Identity.newBuilder().setPrincipal(principal).build());
        Context previous = caller.attach();
        try {
            return call.get();
        } finally {
            caller.detach(previous);
        }
    }

    private Pages.Start first() {
        return first("alice");
    }

    private Pages.Start first(String principal) {
        return as(
                principal,
                () -> pages.start(STALE, PageRequest.getDefaultInstance()).join());
    }

    private Pages.Start goOn(String token) {
        return as(
                "alice",
                () -> pages.startOrContinue(
                                STALE, PageRequest.newBuilder().setToken(token).build())
                        .join());
    }

    private Pages.Start resume(String token) {
        return as(
                "alice",
                () -> pages.start(
                                STALE, PageRequest.newBuilder().setToken(token).build())
                        .join());
    }

    private void expectRefused(String token, ErrorCode code) {
        assertThatThrownBy(() -> resume(token))
                .isInstanceOfSatisfying(
                        Refused.class,
                        refused -> assertThat(refused.detail().getCode()).isEqualTo(code));
    }

    @Test
    void everyPageIsOfTheRevisionOfTheFirst() {
        Pages.Start first = first();
        String token = pages.next(first, "key/with/slashes");
        server.submit(LoneServer.job("later", 1, 100));
        Pages.Start second = resume(token);
        assertThat(second.view()).isSameAs(first.view());
        assertThat(second.afterKey()).isEqualTo("key/with/slashes");
        assertThat(first().view().revision()).isGreaterThan(first.view().revision());
    }

    @Test
    void aTokenExpiresWithItsView() {
        String token = pages.next(first(), "k");
        nanos += (ApiLimits.PINNED_VIEW_MILLIS_MAX + 1) * 1_000_000;
        expectRefused(token, ErrorCode.ERROR_CODE_PAGE_TOKEN_EXPIRED);
    }

    @Test
    void eachPageRenewsTheView() {
        Pages.Start start = first();
        server.submit(LoneServer.job("later", 1, 100));
        for (int page = 0; page < 3; page++) {
            String token = pages.next(start, "k");
            nanos += (ApiLimits.PINNED_VIEW_MILLIS_MAX - 1) * 1_000_000;

            assertThat(resume(token).view()).isSameAs(start.view());
        }
    }

    @Test
    void aListThatMayGoesOnInANewerViewAndKeepsItsFirstRevision() {
        Pages.Start first = first();
        String token = pages.next(first, "k");
        server.submit(LoneServer.job("later", 1, 100));
        nanos += (ApiLimits.PINNED_VIEW_MILLIS_MAX + 1) * 1_000_000;

        Pages.Start third = goOn(pages.next(goOn(token), "l"));

        assertThat(third.view().revision()).isGreaterThan(first.revision());
        assertThat(third.revision()).isEqualTo(first.revision());
        assertThat(List.of(first.last().getContinued(), third.last().getContinued()))
                .containsExactly(false, true);
    }

    @Test
    void aPrincipalWithTooManyListsLosesOnlyItsOwnOldestView() {
        String ofBob = pages.next(first("bob"), "k");
        server.submit(LoneServer.job("between", 1, 100));
        String oldest = pages.next(first(), "k");
        for (int i = 0; i < ApiLimits.PINNED_VIEWS_MAX; i++) {
            server.submit(LoneServer.job("job-" + i, 1, 100));
            pages.next(first(), "k");
        }
        expectRefused(oldest, ErrorCode.ERROR_CODE_PAGE_TOKEN_EXPIRED);
        assertThat(resume(ofBob).afterKey()).isEqualTo("k");
    }

    @Test
    void viewsAreDroppedWhenMemoryRunsShort() {
        String token = pages.next(first(), "k");
        server.submit(LoneServer.job("later", 1, 100));
        assertThatThrownBy(PagesTest::fillTheHeap).isInstanceOf(OutOfMemoryError.class);
        expectRefused(token, ErrorCode.ERROR_CODE_PAGE_TOKEN_EXPIRED);
    }

    /** Ends with an error, before which every soft reference is cleared. */
    private static void fillTheHeap() {
        Object[] all = {};
        while (true) {
            all = new Object[] {all, new byte[64 << 20]};
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"%%%", "not-a-token", " ", "\u202e"})
    void aForeignTokenIsRefused(String token) {
        expectRefused(token, ErrorCode.ERROR_CODE_INVALID_ARGUMENT);
    }

    @Test
    void aTokenOfAnotherServersViewHasExpiredHere() {
        String token = Base64.getUrlEncoder().withoutPadding().encodeToString("999/k".getBytes(StandardCharsets.UTF_8));
        expectRefused(token, ErrorCode.ERROR_CODE_PAGE_TOKEN_EXPIRED);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, Integer.MIN_VALUE, ApiLimits.PAGE_SIZE_MAX + 1, Integer.MAX_VALUE})
    void aSizeOutOfRangeIsRefused(int size) {
        assertThatThrownBy(() -> pages.start(
                        STALE, PageRequest.newBuilder().setSize(size).build()))
                .isInstanceOf(Refused.class)
                .hasMessageContaining("page.size: " + size);
    }
}
