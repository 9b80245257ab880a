package io.surestate.scheduler;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.surestate.scheduler.cluster.claim.GuaranteedQuota;
import io.surestate.scheduler.cluster.job.ClusterTime;
import io.surestate.scheduler.cluster.wait.WaitExplainer;
import io.surestate.scheduler.tenant.TenantUsage;

@AnalyzeClasses(packages = "io.surestate.scheduler", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    /** The pattern includes the root package. */
    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES =
            slices().matching("io.surestate.(**)").should().beFreeOfCycles();

    /** A reason costs more than the search that failed, so only a reader of the queue may ask for one. */
    @ArchTest
    static final ArchRule PASSES_WRITE_NO_REASONS = noClasses()
            .that()
            .resideInAPackage("..scheduler.cluster..")
            .and()
            .resideOutsideOfPackage("..scheduler.cluster.wait")
            .should()
            .callMethodWhere(JavaCall.Predicates.target(HasName.Predicates.name("reason"))
                    .and(JavaAccess.Predicates.targetOwner(
                            JavaClass.Predicates.belongToAnyOf(DefaultScheduler.class, WaitExplainer.class))));

    @ArchTest
    static final ArchRule ONLY_CLUSTER_TIME_CONVERTS_BETWEEN_THE_CLOCKS = noClasses()
            .that()
            .doNotBelongToAnyOf(ClusterTime.class)
            .should()
            .callMethodWhere(JavaCall.Predicates.target(HasName.Predicates.name("getWallOffsetMillis")));

    @ArchTest
    static final ArchRule ONLY_GUARANTEED_QUOTA_ASKS_FOR_ROOM_IN_A_GUARANTEE = noClasses()
            .that()
            .doNotBelongToAnyOf(GuaranteedQuota.class)
            .should()
            .callMethodWhere(JavaCall.Predicates.target(
                            HasName.Predicates.nameMatching("levelsWithRoom|guaranteeLevel"))
                    .and(JavaAccess.Predicates.targetOwner(JavaClass.Predicates.belongToAnyOf(TenantUsage.class))));

    /** The state machine is an optional dependency. */
    @ArchTest
    static final ArchRule PLACEMENT_AND_QUEUE_DO_NOT_NEED_THE_STATE_MACHINE = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "..scheduler.view",
                    "..scheduler.cluster..",
                    "..scheduler.virtual",
                    "..scheduler.estimate",
                    "..scheduler.summary",
                    "..scheduler.power",
                    "..scheduler.service",
                    "..scheduler.maintenance",
                    "..scheduler.jobclass",
                    "..scheduler.autoscale")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.surestate.statemachine..",
                    "..scheduler.view",
                    "..scheduler.cluster..",
                    "..scheduler.virtual",
                    "..scheduler.estimate",
                    "..scheduler.summary",
                    "..scheduler.power",
                    "..scheduler.service",
                    "..scheduler.maintenance",
                    "..scheduler.jobclass",
                    "..scheduler.autoscale");
}
