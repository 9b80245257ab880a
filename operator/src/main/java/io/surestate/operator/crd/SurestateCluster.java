package io.surestate.operator.crd;

import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/** Servers and agents that the operator runs. */
@Group(SurestateResource.GROUP)
@Version(SurestateResource.VERSION)
public final class SurestateCluster extends SurestateResource {
    private static final long serialVersionUID = 1L;
}
