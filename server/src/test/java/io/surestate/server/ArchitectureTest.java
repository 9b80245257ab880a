package io.surestate.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.surestate.server", importOptions = ImportOption.DoNotIncludeTests.class)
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
