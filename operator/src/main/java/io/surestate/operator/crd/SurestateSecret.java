package io.surestate.operator.crd;

import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/** A secret of a tenant, copied from a Kubernetes Secret. */
@Group(SurestateResource.GROUP)
@Version(SurestateResource.VERSION)
public final class SurestateSecret extends SurestateResource {
    private static final long serialVersionUID = 1L;
}
