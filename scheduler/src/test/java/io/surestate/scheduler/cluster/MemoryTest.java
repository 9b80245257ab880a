package io.surestate.scheduler.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.surestate.scheduler.cluster.MemorySituations.Situation;
import io.surestate.scheduler.cluster.memory.Change;
import io.surestate.scheduler.cluster.memory.Key;
import io.surestate.scheduler.cluster.memory.Memory;
import io.surestate.scheduler.virtual.ClusterRefusal;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The memory changes nothing that the queue decides or says, and it needs each of its dependencies for that. */
class MemoryTest {
    /** Holds every key of the product by the name of its field. */
    private static final Map<String, Key<?, ?>> KEYS = new TreeMap<>();

    @BeforeAll
    static void findKeys() throws IllegalAccessException {
        for (JavaClass owner : new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages(ClusterQueue.class.getPackageName())) {
            for (JavaField field : owner.getFields()) {
                if (field.getRawType().isEquivalentTo(Key.class)) {
                    Field constant = field.reflect();
                    constant.setAccessible(true);
                    assertThat(KEYS.put(field.getName(), (Key<?, ?>) constant.get(null)))
                            .as("another key %s", field.getName())
                            .isNull();
                }
            }
        }
    }

    static List<Situation> situations() {
        return MemorySituations.all();
    }

    @Test
    void eachChangeAndEachKeyHasASituation() {
        assertThat(situations().stream().flatMap(situation -> situation.dependencies().stream()))
                .containsExactlyInAnyOrderElementsOf(Stream.concat(
                                KEYS.keySet().stream(),
                                Stream.of(Change.values()).map(Change::name))
                        .toList());
    }

    @ParameterizedTest
    @MethodSource("situations")
    void aQueueActsAsWithoutAMemoryUnlessThatLacksADependency(Situation situation) {
        List<Object> expected = trace(situation, Memory::off);

        assertThat(trace(situation, Memory::new)).isEqualTo(expected);
        assertThat(situation.dependencies().stream()
                        .filter(dependency -> actsAlike(situation, () -> lacking(dependency), expected)))
                .as("dependencies that are not missed")
                .isEmpty();
    }

    /** Returns a memory that overlooks a change, or in which a key has the dependency before its own. */
    private static Memory lacking(String dependency) {
        return new Memory() {
            @Override
            protected boolean voids(Change change, Key<?, ?> key) {
                boolean narrowed = key.equals(KEYS.get(dependency)) && change.part() == key.dependency();
                return !change.name().equals(dependency) && !narrowed && super.voids(change, key);
            }
        };
    }

    private static boolean actsAlike(Situation situation, Supplier<Memory> memory, List<Object> expected) {
        try {
            return trace(situation, memory).equals(expected);
        } catch (ClusterRefusal wrongPlan) {
            return false;
        }
    }

    private static List<Object> trace(Situation situation, Supplier<Memory> memory) {
        ObservedCluster site = new ObservedCluster(memory);
        situation.events().accept(site);
        site.look();
        return site.trace;
    }
}
