package io.surestate.operator.mirror;

import io.javaoperatorsdk.operator.api.reconciler.Reconciler;
import io.surestate.operator.access.Connections;
import io.surestate.operator.crd.ConfigKinds;
import java.util.List;

/** The reconciler of each resource kind. The operator SDK finds a reconciler's resource by its class. */
public final class ConfigReconcilers {
    private ConfigReconcilers() {}

    /** One for each class of {@link ConfigKinds}. */
    public static List<Reconciler<?>> all(Connections connections) {
        return List.of(
                new TenantReconciler(connections),
                new ReservationReconciler(connections),
                new SettingsReconciler(connections),
                new TokenReconciler(connections),
                new AttestationReconciler(connections),
                new BudgetReconciler(connections),
                new FabricPoolReconciler(connections),
                new PoolReconciler(connections),
                new RegionReconciler(connections),
                new AccessReconciler(connections),
                new UserReconciler(connections),
                new JobClassReconciler(connections));
    }

    private static final class TenantReconciler extends ConfigReconciler<ConfigKinds.SurestateTenant> {
        TenantReconciler(Connections connections) {
            super("tenant", connections);
        }
    }

    private static final class ReservationReconciler extends ConfigReconciler<ConfigKinds.SurestateReservation> {
        ReservationReconciler(Connections connections) {
            super("reservation", connections);
        }
    }

    private static final class SettingsReconciler extends ConfigReconciler<ConfigKinds.SurestateSettings> {
        SettingsReconciler(Connections connections) {
            super("settings", connections);
        }
    }

    private static final class TokenReconciler extends ConfigReconciler<ConfigKinds.SurestateToken> {
        TokenReconciler(Connections connections) {
            super("token", connections);
        }
    }

    private static final class AttestationReconciler extends ConfigReconciler<ConfigKinds.SurestateAttestation> {
        AttestationReconciler(Connections connections) {
            super("attestation", connections);
        }
    }

    private static final class BudgetReconciler extends ConfigReconciler<ConfigKinds.SurestateBudget> {
        BudgetReconciler(Connections connections) {
            super("budget", connections);
        }
    }

    private static final class FabricPoolReconciler extends ConfigReconciler<ConfigKinds.SurestateFabricPool> {
        FabricPoolReconciler(Connections connections) {
            super("fabricpool", connections);
        }
    }

    private static final class RegionReconciler extends ConfigReconciler<ConfigKinds.SurestateRegion> {
        RegionReconciler(Connections connections) {
            super("region", connections);
        }
    }

    private static final class PoolReconciler extends ConfigReconciler<ConfigKinds.SurestatePool> {
        PoolReconciler(Connections connections) {
            super("pool", connections);
        }
    }

    private static final class AccessReconciler extends ConfigReconciler<ConfigKinds.SurestateAccess> {
        AccessReconciler(Connections connections) {
            super("access", connections);
        }
    }

    private static final class UserReconciler extends ConfigReconciler<ConfigKinds.SurestateUser> {
        UserReconciler(Connections connections) {
            super("user", connections);
        }
    }

    private static final class JobClassReconciler extends ConfigReconciler<ConfigKinds.SurestateJobClass> {
        JobClassReconciler(Connections connections) {
            super("jobclass", connections);
        }
    }
}
