package io.surestate.server.api;

import io.surestate.api.Names;
import io.surestate.api.access.Portals;
import io.surestate.api.limits.ApiLimits;
import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.PageInfo;
import io.surestate.api.v1.PageRequest;
import io.surestate.api.v1.ReadOptions;
import io.surestate.server.error.Refused;
import io.surestate.statemachine.StateView;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Keeps every page of one list at one revision: a token names a {@link PinnedViews pinned view} and the last key that was shown. Thread-safe. */
public final class Pages {
    /** A token has the revision of its view, that of the first page if it differs, and the key. */
    private static final Pattern TOKEN = Pattern.compile("(?s)([0-9]{1,18})(?::([0-9]{1,18}))?/(.*)");

    private final Reads reads;
    private final PinnedViews pinned;

    /**
     * Says where a page starts.
     *
     * @param afterKey is empty for the first page
     * @param revision is that of the first page, which every reply names
     * @param principal is that of the caller
     */
    public record Start(StateView view, String afterKey, int size, long revision, String principal) {
        /** Returns the page information of a last page. */
        public PageInfo.Builder last() {
            return PageInfo.newBuilder().setContinued(view.revision() != revision);
        }
    }

    public Pages(Reads reads, LongSupplier monotonicNanos) {
        this.reads = reads;
        this.pinned = new PinnedViews(monotonicNanos);
    }

    /** Finds the start of a page. It refuses a token whose view is gone. */
    public CompletableFuture<Start> start(ReadOptions options, PageRequest page) {
        return start(options, page, view -> true, revision -> {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_PAGE_TOKEN_EXPIRED,
                    "page.token: of revision " + revision + " (expected: used on the server that gave it, within "
                            + ApiLimits.PINNED_VIEW_MILLIS_MAX / 1000 + " s; begin the list again)");
        });
    }

    /** Finds the start of a page, in a newer view if that of the token is gone. It suits lists whose items keep their keys. */
    public CompletableFuture<Start> startOrContinue(ReadOptions options, PageRequest page) {
        return start(options, page, view -> view.history().retain(), revision -> {
            ReadOptions later =
                    ReadOptions.newBuilder().setMinRevision(revision).build();
            // A token of a revision that the cluster has not reached would otherwise wait for it, and blame the quorum.
            return options.getStale()
                    ? reads.view(later)
                    : reads.linearizable().thenCompose(view -> {
                        if (view.revision() < revision) {
                            throw badToken(page.getToken());
                        }
                        return reads.view(later);
                    });
        });
    }

    private CompletableFuture<Start> start(
            ReadOptions options,
            PageRequest page,
            Predicate<StateView> usable,
            LongFunction<CompletableFuture<StateView>> instead) {
        int size = size(page);
        String principal = Portals.credentialHolder(Callers.current().getPrincipal());
        if (page.getToken().isEmpty()) {
            return reads.view(options).thenApply(view -> new Start(view, "", size, view.revision(), principal));
        }
        Matcher token = TOKEN.matcher(decode(page.getToken()));
        if (!token.matches()) {
            throw badToken(page.getToken());
        }
        long revision = Long.parseLong(token.group(1));
        long first = token.group(2) == null ? revision : Long.parseLong(token.group(2));
        return pinned.find(revision)
                .filter(usable)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> instead.apply(revision))
                .thenApply(view -> new Start(view, token.group(3), size, first, principal));
    }

    /** Returns the token for the page after this key, and pins the view. */
    public String next(Start start, String lastKey) {
        pinned.pin(start.principal(), start.view());
        long revision = start.view().revision();
        String token = revision + (revision == start.revision() ? "" : ":" + start.revision()) + "/" + lastKey;
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the page information of a page that ends with this key, and pins the view. */
    public PageInfo.Builder endingAt(Start start, String lastKey) {
        return start.last().setNextPageToken(next(start, lastKey));
    }

    private static int size(PageRequest page) {
        if (page.getSize() < 0 || page.getSize() > ApiLimits.PAGE_SIZE_MAX) {
            throw Refused.of(
                    ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                    "page.size: " + page.getSize() + " (expected: 1-" + ApiLimits.PAGE_SIZE_MAX + ", or 0 for "
                            + ApiLimits.PAGE_SIZE_DEFAULT + ")");
        }
        return page.getSize() == 0 ? ApiLimits.PAGE_SIZE_DEFAULT : page.getSize();
    }

    private static String decode(String token) {
        try {
            return new String(Base64.getUrlDecoder().decode(token), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException foreign) {
            throw badToken(token);
        }
    }

    private static Refused badToken(String token) {
        return Refused.of(
                ErrorCode.ERROR_CODE_INVALID_ARGUMENT,
                Names.message("page.token", token, "next_page_token of the page before"));
    }
}
