package io.surestate.cli;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.util.Set;

/** These rules cover the three modules of ssctl. */
@AnalyzeClasses(
        packages = {"io.surestate.cli", "io.surestate.command", "io.surestate.slurm"},
        importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("slow")
class ArchitectureTest {
    private static final String[] TRANSLATION = {
        "io.surestate.slurm", "io.surestate.slurm.options", "io.surestate.slurm.batch"
    };

    /** The root package holds both the command tree and what runs a command for a client, so each of its classes counts alone. */
    @ArchTest
    static final ArchRule PACKAGES_HAVE_NO_CYCLES = slices().assignedFrom(new SliceAssignment() {
                @Override
                public SliceIdentifier getIdentifierOf(JavaClass type) {
                    if (type.getPackageName().equals("io.surestate.cli")) {
                        return SliceIdentifier.of(
                                type.getBaseComponentType().getName().replaceFirst("\\$.*", ""));
                    }
                    return type.getPackageName().matches("io\\.surestate\\.(cli|command|slurm)\\b.*")
                            ? SliceIdentifier.of(type.getPackageName())
                            : SliceIdentifier.ignore();
                }

                @Override
                public String getDescription() {
                    return "packages, and classes of the root package";
                }
            })
            .should()
            .beFreeOfCycles();

    @ArchTest
    static final ArchRule JOB_COMMANDS_USE_ONLY_THE_TRANSLATION_OF_SLURM = noClasses()
            .that()
            .resideInAPackage("io.surestate.cli.*..")
            .should()
            .dependOnClassesThat(resideInAPackage("io.surestate.slurm..").and(not(resideInAnyPackage(TRANSLATION))));

    @ArchTest
    static final ArchRule THE_TRANSLATION_IS_BELOW_THE_COMMANDS = noClasses()
            .that()
            .resideInAnyPackage(TRANSLATION)
            .should()
            .dependOnClassesThat(resideInAPackage("io.surestate.slurm..").and(not(resideInAnyPackage(TRANSLATION))));

    @ArchTest
    static final ArchRule THE_CORE_IS_KNOWN_THROUGH_THE_SIMULATOR_ALONE = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.surestate.statemachine..", "org.rocksdb..");

    @ArchTest
    static final ArchRule ONLY_SIMULATE_KNOWS_THE_SIMULATOR = noClasses()
            .that()
            .resideOutsideOfPackage("io.surestate.cli.simulate")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.surestate.sim..");

    /** The command service runs them for all accounts of a host. */
    @ArchTest
    static void servedCommandsReachFilesOnlyThroughTheirCaller(JavaClasses classes) {
        Set<JavaClass> served = ServedClasses.of(classes);

        assertThat(served).extracting(JavaClass::getSimpleName).contains("UserFiles", "SbatchJob", "CallerLimits");
        assertThat(served.stream()
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(ServedClasses::reachesThisProcess)
                        .map(JavaAccess::getDescription))
                .isEmpty();
    }
}
