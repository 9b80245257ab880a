package io.surestate.operator.crd;

import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.Version;

/** One custom resource for each resource kind of {@code ssctl apply} that has revisions, named {@code Surestate} and the kind. */
public final class ConfigKinds {
    private ConfigKinds() {}

    /** The kind {@code tenant}. */
    @Group(SurestateResource.GROUP)
    @Version(SurestateResource.VERSION)
    public static final class SurestateTenant extends SurestateResource {
        private static final long serialVersionUID = 1L;
    }

    /** The kind {@code reservation}. */
    @Group(SurestateResource.GROUP)
    @Version(SurestateResource.VERSION)
    public static final class SurestateReservation extends SurestateResource {
        private static final long serialVersionUID = 1L;
    }

    /** The kind {@code settings}. */
    @Group(SurestateResource.GROUP)
    @Version(SurestateResource.VERSION)
    @Plural("surestatesettings")
    public static final class SurestateSettings extends SurestateResource {
        private static final long serialVersionUID = 1L;
    }

    /** The kind {@code token}. */
    @Group(SurestateResource.GROUP)
    @Version(SurestateResource.VERSION)
    public static final class SurestateToken extends SurestateResource {
        private static final long serialVersionUID = 1L;
    }

    /** The kind {@code attestation}. */
    @Group(SurestateResource.GROUP)
    @Version(SurestateResource.VERSION)
    public static final class SurestateAttestation extends SurestateResource {
        private static final long serialVersionUID = 1L;
    }

    /** The kind {@code budget}. */
    @Group(SurestateResource.GROUP)
    @Version(SurestateResource.VERSION)
    public static final class SurestateBudget extends SurestateResource {
        private static final long serialVersionUID = 1L;
    }

    /** The kind {@code fabricpool}. */
    @Group(SurestateResource.GROUP)
    @Version(SurestateResource.VERSION)
    public static final class SurestateFabricPool extends SurestateResource {
        private static final long serialVersionUID = 1L;
    }

    /** The kind {@code region}. */
    @Group(SurestateResource.GROUP)
    @Version(SurestateResource.VERSION)
    public static final class SurestateRegion extends SurestateResource {
        private static final long serialVersionUID = 1L;
    }

    /** The kind {@code pool}. */
    @Group(SurestateResource.GROUP)
    @Version(SurestateResource.VERSION)
    public static final class SurestatePool extends SurestateResource {
        private static final long serialVersionUID = 1L;
    }

    /** The kind {@code access}. */
    @Group(SurestateResource.GROUP)
    @Version(SurestateResource.VERSION)
    @Plural("surestateaccesses")
    public static final class SurestateAccess extends SurestateResource {
        private static final long serialVersionUID = 1L;
    }

    /** The kind {@code user}. */
    @Group(SurestateResource.GROUP)
    @Version(SurestateResource.VERSION)
    public static final class SurestateUser extends SurestateResource {
        private static final long serialVersionUID = 1L;
    }

    /** The kind {@code jobclass}. */
    @Group(SurestateResource.GROUP)
    @Version(SurestateResource.VERSION)
    @Plural("surestatejobclasses")
    public static final class SurestateJobClass extends SurestateResource {
        private static final long serialVersionUID = 1L;
    }
}
