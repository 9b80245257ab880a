package io.surestate.statemachine.resource;

import com.google.protobuf.Message;
import io.surestate.api.ConfigResources;
import io.surestate.api.v1.ConfigResource;
import io.surestate.statemachine.decision.FeatureLevels;
import io.surestate.statemachine.decision.StateTransaction;
import io.surestate.statemachine.state.Change;
import java.util.List;
import java.util.Optional;

/** The list of resource kinds. It is part of the state machine, since every server must apply every kind, however it is configured. */
public final class ResourceKinds {
    public static final TokenKind TOKEN = new TokenKind();
    public static final AttestationKind ATTESTATION = new AttestationKind();
    public static final TenantKind TENANT = new TenantKind();
    public static final ReservationKind RESERVATION = new ReservationKind();
    public static final SettingsKind SETTINGS = new SettingsKind();
    public static final SecretKind SECRET = new SecretKind();
    public static final BudgetKind BUDGET = new BudgetKind();
    public static final FabricPoolKind FABRIC_POOL = new FabricPoolKind();
    public static final PoolKind POOL = new PoolKind();
    public static final RegionKind REGION = new RegionKind();
    public static final JobImportKind JOB_IMPORT = new JobImportKind();
    public static final DeliveryKind DELIVERY = new DeliveryKind();
    public static final ServiceKind SERVICE = new ServiceKind();
    public static final UnitsKind UNITS = new UnitsKind();
    public static final ConsumableKind CONSUMABLE = new ConsumableKind();
    public static final RulesKind RULES = new RulesKind();
    public static final HistoryLimitsKind HISTORY_LIMITS = new HistoryLimitsKind();
    public static final QueueSettingsKind QUEUE_SETTINGS = new QueueSettingsKind();
    public static final AccessKind ACCESS = new AccessKind();
    public static final UserKind USER = new UserKind();
    public static final JobClassKind JOB_CLASS = new JobClassKind();
    public static final MaintenanceKind MAINTENANCE = new MaintenanceKind();

    /** By name. */
    public static final List<ResourceKind<?>> ALL = List.of(
            ACCESS,
            ATTESTATION,
            BUDGET,
            CONSUMABLE,
            DELIVERY,
            FABRIC_POOL,
            HISTORY_LIMITS,
            JOB_CLASS,
            JOB_IMPORT,
            MAINTENANCE,
            POOL,
            QUEUE_SETTINGS,
            REGION,
            RESERVATION,
            RULES,
            SECRET,
            SERVICE,
            SETTINGS,
            TENANT,
            TOKEN,
            UNITS,
            USER);

    private ResourceKinds() {}

    public static Optional<ResourceKind<?>> named(String name) {
        return ALL.stream().filter(kind -> kind.name().equals(name)).findFirst();
    }

    /** By its number in {@code ConfigResource}. */
    public static Optional<ResourceKind<?>> ofTable(int table) {
        return ALL.stream().filter(kind -> kind.id().getNumber() == table).findFirst();
    }

    public static ResourceKind<?> of(ConfigResource.KindCase id) {
        return ofTable(id.getNumber()).orElseThrow();
    }

    public static Optional<ResourceKind<?>> of(ConfigResource resource) {
        return ofTable(resource.getKindCase().getNumber());
    }

    /** Calls {@link ResourceKind#onDelete} for each object that the command has deleted, in the order of deletion. */
    public static void runDeletionCallbacks(StateTransaction txn) {
        // The callbacks append changes of their own.
        int changesOfCommand = txn.changes().size();
        for (int i = 0; i < changesOfCommand; i++) {
            if (txn.changes().get(i) instanceof Change.ResourceDeleted deleted) {
                onDelete(txn, of(deleted.kind()), deleted.object());
            }
        }
    }

    private static <T extends Message> void onDelete(StateTransaction txn, ResourceKind<T> kind, Message deleted) {
        kind.onDelete(txn, kind.cast(deleted));
    }

    /** The lowest feature level at which these objects can be applied. */
    public static int levelOf(List<ConfigResource> resources) {
        return resources.stream()
                .flatMap(resource -> of(resource).map(kind -> levelOf(kind, resource)).stream())
                .reduce(FeatureLevels.RESOURCE_KINDS, Math::max);
    }

    private static <T extends Message> int levelOf(ResourceKind<T> kind, ConfigResource resource) {
        return kind.levelOf(kind.cast(ConfigResources.object(resource)));
    }
}
