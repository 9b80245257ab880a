package io.surestate.statemachine;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.surestate.api.v1.JobStatusOrBuilder;
import io.surestate.statemachine.job.JobTransition;
import io.surestate.statemachine.state.value.JobState;

@AnalyzeClasses(packages = "io.surestate.statemachine", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
    @ArchTest
    static final ArchRule ONLY_THE_STORE_KNOWS_ROCKSDB = noClasses()
            .that()
            .resideOutsideOfPackage("..statemachine.store..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.rocksdb..");

    @ArchTest
    static final ArchRule NO_THREADS_GRPC_OR_RAFT = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.grpc..", "org.apache.ratis..", "java.util.concurrent");

    /** The exception reads an entry of a jar by its URL. */
    @ArchTest
    static final ArchRule NO_NETWORK = noClasses()
            .that()
            .doNotHaveSimpleName("NativeLibrary")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("java.net..");

    @ArchTest
    static final ArchRule DECISIONS_DO_NOT_KNOW_ROWS_OR_STORES = noClasses()
            .that()
            .resideInAnyPackage(
                    "..statemachine.state..",
                    "..statemachine.decision",
                    "..statemachine.job..",
                    "..statemachine.node",
                    "..statemachine.ledger",
                    "..statemachine.cluster",
                    "..statemachine.region",
                    "..statemachine.service",
                    "..statemachine.resource",
                    "..statemachine.request")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "..statemachine.store", "..statemachine.row", "..statemachine.history", "java.nio.file");

    @ArchTest
    static final ArchRule ONLY_THE_TABLE_CHANGES_THE_STATE_OF_A_JOB = noClasses()
            .that()
            .doNotBelongToAnyOf(JobTransition.class)
            .should()
            .accessTargetWhere(statusMethod("setPhase|setPhaseValue|clearPhase|setCompleting|clearRestart"));

    @ArchTest
    static final ArchRule ONLY_JOB_STATE_RECOGNIZES_A_RESTART_IN_PLACE = noClasses()
            .that()
            .doNotBelongToAnyOf(JobState.class)
            .should()
            .accessTargetWhere(statusMethod("hasRestart"));

    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES =
            slices().matching("io.surestate.statemachine.(**)").should().beFreeOfCycles();

    private static DescribedPredicate<JavaAccess<?>> statusMethod(String names) {
        return DescribedPredicate.describe(
                "it is " + names + " of a job's status",
                access -> access.getTargetOwner().isAssignableTo(JobStatusOrBuilder.class)
                        && access.getName().matches(names));
    }
}
