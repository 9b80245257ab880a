package io.surestate.statemachine;

import com.google.protobuf.ByteString;
import io.surestate.api.limits.LogLimits;
import java.util.Optional;
import java.util.SortedMap;
import org.pcollections.TreePMap;

/** A bounded log of the state digests of recent revisions. Immutable. */
record DigestLog(TreePMap<Long, ByteString> byRevision) {
    static DigestLog of(SortedMap<Long, ByteString> stored) {
        return new DigestLog(TreePMap.fromSortedMap(stored));
    }

    DigestLog plus(long revision, ByteString digest) {
        TreePMap<Long, ByteString> more = byRevision.plus(revision, digest);
        return new DigestLog(more.size() > LogLimits.DIGESTS_KEPT ? more.minusFirstEntry() : more);
    }

    Optional<ByteString> at(long revision) {
        return Optional.ofNullable(byRevision.get(revision));
    }

    long oldest() {
        return byRevision.isEmpty() ? 0 : byRevision.firstKey();
    }
}
