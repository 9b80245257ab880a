package io.surestate.statemachine.resource;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.surestate.api.v1.ConfigResource.KindCase;
import io.surestate.statemachine.pool.ExpectedNodes;
import io.surestate.statemachine.state.ClusterState;
import io.surestate.statemachine.state.DomainAmount;
import java.util.Optional;
import java.util.function.Function;

/** Shows the objects of a kind with the present use of the {@link DomainAmount} that each defines. */
public abstract class DomainAmountKind<T extends Message> extends ResourceKind<T> {
    DomainAmountKind(KindCase id, Class<T> type, Parser<T> parser, Function<T, String> nameOf, int objectsMax) {
        super(id, type, parser, nameOf, objectsMax);
    }

    /** Returns the label of the object's amount. */
    abstract String label(T object);

    /** Returns the object with a status, given how many of its nodes are switched off. */
    abstract T withStatus(T object, DomainAmount amount, int offNodes);

    @Override
    public final Optional<T> visible(ClusterState state, T object, String tenant) {
        return visibleIn(state, tenant).apply(object);
    }

    @Override
    public final Function<T, Optional<T>> visibleIn(ClusterState state, String tenant) {
        ExpectedNodes expected = new ExpectedNodes(state);
        return object -> Optional.of(state.domains()
                .get(label(object))
                .map(amount -> withStatus(object, amount, expected.offMembers(amount)))
                .orElse(object));
    }
}
