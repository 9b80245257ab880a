package io.surestate.operator.crd;

import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Version;

/** A job that is submitted once. */
@Group(SurestateResource.GROUP)
@Version(SurestateResource.VERSION)
public final class SurestateJob extends SurestateResource {
    private static final long serialVersionUID = 1L;
}
