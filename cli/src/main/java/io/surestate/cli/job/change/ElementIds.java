package io.surestate.cli.job.change;

import io.surestate.api.ElementName;
import io.surestate.api.ElementRange;
import io.surestate.api.IndexSet;
import io.surestate.command.input.RequestIdOption;
import io.surestate.command.input.Values;
import java.util.List;
import java.util.Optional;

/** Expands a range of elements such as {@code sweep_[3-9]}, since a request changes one job. */
final class ElementIds {
    private ElementIds() {}

    /** Any other id stands for itself. */
    static List<String> of(String id, RequestIdOption mutation) {
        Optional<ElementRange> range = ElementRange.parse(id);
        if (range.isEmpty()) {
            return List.of(id);
        }
        if (!mutation.requestId().isEmpty()) {
            throw Values.bad("job", id, "one job, with --request-id");
        }
        try {
            return IndexSet.parse(range.get().indices()).stream()
                    .mapToObj(index -> new ElementName(range.get().array(), index).toString())
                    .toList();
        } catch (IllegalArgumentException malformed) {
            throw Values.bad("job", id, "indices such as sweep_[1-3,7]");
        }
    }
}
