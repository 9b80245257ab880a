package io.surestate.operator.crd;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;

/**
 * A custom resource of the group {@code surestate.io}. Its spec stays untyped until it is reconciled: an object that
 * an informer cannot decode would stop the informer for all others.
 */
public abstract class SurestateResource extends CustomResource<ObjectNode, ObjectNode> implements Namespaced {
    public static final String GROUP = "surestate.io";
    public static final String VERSION = "v1alpha1";
    private static final long serialVersionUID = 1L;

    /** A copy of the spec; empty if there is none. */
    public final ObjectNode specCopy() {
        return getSpec() == null
                ? JsonNodeFactory.instance.objectNode()
                : getSpec().deepCopy();
    }

    /** A field of the status; a missing node if it is not set. */
    public final JsonNode status(String field) {
        return (getStatus() == null ? JsonNodeFactory.instance.objectNode() : getStatus()).path(field);
    }
}
