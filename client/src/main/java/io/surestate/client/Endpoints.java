package io.surestate.client;

import io.surestate.api.v1.ErrorCode;
import io.surestate.api.v1.ErrorDetail;
import java.util.List;
import java.util.Optional;

/**
 * Which server to ask next: the last one that worked or was named as leader, else the next of the list. Thread-safe.
 *
 * <p>A hint may name a server that is not in the list; when it fails, the list takes over again.
 */
public final class Endpoints {
    /** A fallback is probably gone, and may cost a timeout that must not delay each election. */
    private static final int ROUNDS_PER_FALLBACK = 4;

    private volatile List<Endpoint> listed;
    private List<Endpoint> fallbacks = List.of();
    private long rounds;
    private int position;
    private Optional<Endpoint> hinted = Optional.empty();
    /** The last unresponsive server; others may still name it as leader until the next election. */
    private Optional<Endpoint> silent = Optional.empty();

    public Endpoints(List<Endpoint> listed) {
        this.listed = nonEmpty(listed);
    }

    private static List<Endpoint> nonEmpty(List<Endpoint> listed) {
        if (listed.isEmpty()) {
            throw new IllegalArgumentException("servers: empty (expected: at least one host:port)");
        }
        return List.copyOf(listed);
    }

    /**
     * Replaces the list. The current server stays in use until it fails.
     *
     * @param fallbacks are tried one at a time, after every few rounds over the list
     */
    public synchronized void replace(List<Endpoint> servers, List<Endpoint> fallbacks) {
        Endpoint inUse = current();
        listed = nonEmpty(servers);
        this.fallbacks = List.copyOf(fallbacks);
        position = Math.max(0, listed.indexOf(inUse));
        hinted = listed.contains(inUse) ? Optional.empty() : Optional.of(inUse);
    }

    public List<Endpoint> listed() {
        return listed;
    }

    public synchronized Endpoint current() {
        return hinted.orElse(listed.get(position));
    }

    /**
     * Fails over from {@code server}: to its leader hint, unless that names the unresponsive server, else to the next in
     * the list.
     *
     * @return whether a hint is followed
     */
    public synchronized boolean moveOn(Endpoint server, ErrorDetail why) {
        if (why.getCode() != ErrorCode.ERROR_CODE_NOT_LEADER) {
            silent = Optional.of(server);
        }
        boolean back = silent.isPresent() && silent.equals(Endpoint.read(why.getLeaderHint()));
        if (!back && hint(why.getLeaderHint())) {
            return true;
        }
        failed(server);
        if (silent.equals(Optional.of(current()))) {
            // Its turn in the list has come again: it may be back.
            silent = Optional.empty();
        }
        return false;
    }

    /** A server named {@code leader} as the one to ask; ignored unless it is a {@code host:port}. True if it is another than now. */
    public synchronized boolean hint(String leader) {
        Optional<Endpoint> endpoint = Endpoint.read(leader);
        if (endpoint.isEmpty() || endpoint.get().equals(current())) {
            return false;
        }
        int index = listed.indexOf(endpoint.get());
        if (index >= 0) {
            position = index;
            hinted = Optional.empty();
        } else {
            hinted = endpoint;
        }
        return true;
    }

    /** Fails over from {@code endpoint}, unless another caller already did. */
    public synchronized void failed(Endpoint endpoint) {
        if (!endpoint.equals(current())) {
            return;
        }
        if (hinted.isPresent()) {
            hinted = Optional.empty();
        } else {
            position = (position + 1) % listed.size();
            if (position == 0 && !fallbacks.isEmpty() && ++rounds % ROUNDS_PER_FALLBACK == 0) {
                hinted = Optional.of(fallbacks.get(Math.floorMod(rounds / ROUNDS_PER_FALLBACK, fallbacks.size())));
            }
        }
    }
}
