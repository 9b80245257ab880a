package io.surestate.agent;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

class LayeringTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.surestate.agent");

    @Test
    void theProtocolCoreAndTheVirtualTasksHaveNoThreadsNetworkProcessesOrFiles() {
        noClasses()
                .that()
                .resideInAnyPackage("..agent.core..", "..agent.driver..", "..agent.fake..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(
                        "io.grpc..",
                        "java.util.concurrent..",
                        "java.nio.file..",
                        "java.io..",
                        "java.net..",
                        "..agent.host..",
                        "..agent.proc..",
                        "..agent.checkpoint..",
                        "..agent.environment..",
                        "..agent.launch..",
                        "..agent.supervision..",
                        "..agent.net..",
                        "..agent.output..")
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.lang.Thread")
                .check(CLASSES);
    }

    @Test
    void onlyTheAssemblyMakesThreads() {
        noClasses()
                .that()
                .doNotHaveSimpleName("AgentThreads")
                .and()
                .doNotHaveSimpleName("AgentMain")
                .and()
                .doNotHaveSimpleName("CopierMain")
                .should()
                .dependOnClassesThat()
                .haveFullyQualifiedName("java.util.concurrent.Executors")
                .check(CLASSES);
    }

    @Test
    void theCopierNeedsOnlyTheJdk() {
        noClasses()
                .that()
                .resideInAPackage("..agent.copier")
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages("..agent.copier", "java..", "org.jspecify..")
                .check(CLASSES);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.surestate.agent.(*)..").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void imagesDevicesAndTheWatchdogDoNotDependOnTheProcessDriver() {
        noClasses()
                .that()
                .resideInAnyPackage("..agent.oci..", "..agent.device..", "..agent.watchdog..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("..agent.launch..", "..agent.supervision..")
                .check(CLASSES);
    }
}
