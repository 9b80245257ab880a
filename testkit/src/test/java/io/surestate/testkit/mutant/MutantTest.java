package io.surestate.testkit.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import io.surestate.testkit.example.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The simulation finds each defect: one of them in every build and all in the long one, with the seed or scenario that is pinned to it. With
 * {@code -Dmutants} the first seed that finds each is looked for and printed.
 */
class MutantTest {
    private static final long SEEDS_MAX = 1_000;

    static Stream<Mutant> mutants() {
        return Mutants.all().stream().filter(mutant -> mutant.name().contains(System.getProperty("mutant", "")));
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void matchesTheSource(Mutant mutant) throws IOException {
        for (Edit edit : mutant.edits()) {
            String source = Files.readString(Repository.file(edit.path()));
            assertThat(edit.applied(source)).isNotEqualTo(source);
        }
    }

    @Test
    @Tag("simulation")
    void aDefectIsFoundByItsSeed() throws ReflectiveOperationException {
        isFoundByItsSeed(Mutants.all().get(0));
    }

    @Tag("simulation")
    @Tag("safety")
    @ParameterizedTest
    @MethodSource("mutants")
    void isFoundByItsSeed(Mutant mutant) throws ReflectiveOperationException {
        assertThat(mutant.load().run(mutant.seed())).isNotEmpty();
    }

    @Test
    @Tag("simulation")
    @Tag("safety")
    void withoutADefectNothingIsFound() throws ReflectiveOperationException {
        MutantLoader same = new MutantLoader(Map.of(), MutantTest.class.getClassLoader());
        assertThat(same.create(SeedTrial.class).run(2)).isEmpty();
    }

    @Test
    void withoutADefectTheScenarioFindsNothing() {
        assertThat(new StaleMoveTrial().run(0)).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("mutants")
    @EnabledIfSystemProperty(named = "mutants", matches = ".*")
    void isFoundWithinAThousandSeeds(Mutant mutant) throws ReflectiveOperationException {
        Trial trial = mutant.load();
        String found = LongStream.rangeClosed(1, SEEDS_MAX)
                .mapToObj(seed -> seed + ": " + trial.run(seed))
                .filter(line -> !line.endsWith(": "))
                .findFirst()
                .orElse("");
        System.out.println("mutant \"" + mutant.name() + "\" is found by seed " + found);
        assertThat(found).isNotEmpty();
    }
}
