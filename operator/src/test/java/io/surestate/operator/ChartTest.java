package io.surestate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.surestate.api.ConfigResources;
import io.surestate.operator.crd.ConfigKinds;
import io.surestate.operator.crd.SurestateSecret;
import io.surestate.operator.spec.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChartTest {
    @Test
    void eachResourceKindHasACustomResource() throws IOException {
        List<Class<?>> resources = new ArrayList<>(List.of(ConfigKinds.class.getClasses()));
        resources.add(SurestateSecret.class);
        String definitions = Files.readString(Path.of("chart/crds/resource-kinds.yaml"))
                + Files.readString(Path.of("chart/crds/secrets.yaml"));

        assertThat(resources)
                .extracting(type -> HasMetadata.getSingular(type).replace("surestate", ""))
                // Only servers write the records of jobs that peers have sent and the deliveries of webhooks, and the
                // kinds of the metadata and services have no custom resource. Neither has a maintenance, since
                // reconciling it would undo a pause.
                .containsExactlyInAnyOrderElementsOf(ConfigResources.kinds().stream()
                        .filter(kind -> !List.of(
                                        "jobimport",
                                        "delivery",
                                        "units",
                                        "consumable",
                                        "rules",
                                        "historylimits",
                                        "queuesettings",
                                        "maintenance",
                                        "service")
                                .contains(kind))
                        .toList());
        assertThat(resources)
                .allSatisfy(type -> assertThat(definitions).contains("name: " + HasMetadata.getFullResourceName(type)));
    }

    @Test
    void theChartAndTheNewestKnownReleaseHaveTheVersionOfTheBuild() throws IOException {
        String version = Release.KNOWN.get(Release.KNOWN.size() - 1).version();

        assertThat(Files.readString(Path.of("pom.xml"))).contains("<version>" + version + "</version>");
        assertThat(Files.readAllLines(Path.of("chart/Chart.yaml")))
                .contains("version: " + version, "appVersion: " + version);
    }
}
