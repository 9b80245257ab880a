package io.surestate.server;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.name;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.surestate.api.v1.ReadOptions;
import io.surestate.server.api.Reads;
import io.surestate.server.replication.apply.Views;

@AnalyzeClasses(packages = "io.surestate.server", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
    @ArchTest
    static final ArchRule ONLY_THE_RAFT_PACKAGE_KNOWS_RATIS = noClasses()
            .that()
            .resideOutsideOfPackage("io.surestate.server.replication.raft..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.ratis..");

    @ArchTest
    static final ArchRule ONLY_ASSEMBLIES_KNOW_THE_RAFT_PACKAGE = noClasses()
            .that()
            .haveSimpleNameNotEndingWith("Assembly")
            .and()
            .resideOutsideOfPackage("io.surestate.server.replication.raft..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.surestate.server.replication.raft..");

    /** The others ask {@code JobGates} or {@code RemoteJobs}. The exceptions only pass a value on. */
    @ArchTest
    static final ArchRule ONLY_THE_PACKAGES_OF_REGIONS_READ_THEIR_STATE = noClasses()
            .that()
            .resideOutsideOfPackages("..server.federation", "..server.subsystem.region")
            .and()
            .haveNameNotMatching(".*\\.(ServerAssembly|ClusterService|SchedulingService)")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(".*\\.(JobRouting|JobOrigin|JobImports?|RegionTable|RegionChannels)");

    /**
     * The applied view may be behind, so a request must not be refused for good because of it. {@code Mutations} and the
     * classes behind {@code AccessControl} repeat a check that refuses on a linearizable view. {@code JobSubsystem} and the
     * assemblies hand the view to code that runs after a commit or a linearizable read, or that serves no request.
     */
    @ArchTest
    static final ArchRule REQUESTS_ARE_DECIDED_ON_A_LINEARIZABLE_VIEW = noClasses()
            .that()
            .haveNameNotMatching(".*\\.(Mutations|AccessControl|JobSubsystem|(Access|Replication|Server)Assembly)")
            .should()
            .accessTargetWhere(target(owner(type(Reads.class))).and(target(name("newest"))))
            .orShould()
            .callMethod(ReadOptions.Builder.class, "setStale", boolean.class);

    /** That would bypass the rule above. */
    @ArchTest
    static final ArchRule GRPC_SERVICES_DO_NOT_READ_THE_APPLIED_VIEW = noClasses()
            .that()
            .haveSimpleNameEndingWith("Service")
            .should()
            .accessTargetWhere(target(owner(type(Views.class))).and(target(name("newest"))));

    @ArchTest
    static final ArchRule NOBODY_KNOWS_ROCKSDB =
            noClasses().should().dependOnClassesThat().resideInAPackage("org.rocksdb..");

    @ArchTest
    static final ArchRule SUBSYSTEMS_AND_CONTROLLERS_CREATE_NO_THREADS = noClasses()
            .that()
            .resideInAnyPackage("..server.controller..", "..server.subsystem..", "..server.replication.commit..")
            .and()
            // It restores the interrupt of a pool's thread.
            .doNotHaveSimpleName("BackupStream")
            .should()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.util.concurrent.Executors")
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.lang.Thread");

    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES =
            slices().matching("io.surestate.server.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule GROUPS_HAVE_NO_CYCLES =
            slices().matching("io.surestate.server.(*)..").should().beFreeOfCycles();
}
