package io.surestate.command.connect;

import com.google.common.base.Throwables;
import io.surestate.api.v1.PageInfo;
import io.surestate.api.v1.PageRequest;
import io.surestate.command.Caller;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Iterates over the responses of a paginated call. Each page after the first waits for its caller's turn. Not thread-safe. */
final class PageIterator<R> implements Iterator<R> {
    private static final int PAGE_SIZE = 1_000;

    private final Function<PageRequest, R> call;
    private final Function<R, PageInfo> paging;
    private final Caller caller;
    private final boolean readsAhead;
    private Optional<Supplier<R>> next = Optional.of(() -> fetch(""));

    /** @param readsAhead says that a page is requested when the one before it is returned, instead of on demand */
    PageIterator(Function<PageRequest, R> call, Function<R, PageInfo> paging, Caller caller, boolean readsAhead) {
        this.call = call;
        this.paging = paging;
        this.caller = caller;
        this.readsAhead = readsAhead;
    }

    @Override
    public boolean hasNext() {
        return next.isPresent();
    }

    @Override
    public R next() {
        R response = next.orElseThrow(NoSuchElementException::new).get();
        String token = paging.apply(response).getNextPageToken();
        next = token.isEmpty() ? Optional.empty() : Optional.of(readsAhead ? ahead(token) : onDemand(token));
        return response;
    }

    private Supplier<R> onDemand(String token) {
        return () -> {
            caller.awaitTurn();
            return fetch(token);
        };
    }

    private Supplier<R> ahead(String token) {
        caller.awaitTurn();
        CompletableFuture<R> page = CompletableFuture.supplyAsync(
                () -> fetch(token), work -> caller.newThread(work).start());
        return () -> {
            try {
                return page.join();
            } catch (CompletionException failed) {
                Throwables.throwIfUnchecked(Objects.requireNonNull(failed.getCause()));
                throw failed;
            }
        };
    }

    private R fetch(String token) {
        return call.apply(
                PageRequest.newBuilder().setSize(PAGE_SIZE).setToken(token).build());
    }
}
