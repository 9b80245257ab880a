package io.surestate.statemachine.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import io.surestate.api.v1.Service;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceAdmissionTest {
    private static Service service(String more) throws TextFormat.ParseException {
        Service.Builder service = Service.newBuilder().setName("chat").setTenant("t");
        service.getTemplateBuilder()
                .addPorts("http")
                .addGroupsBuilder()
                .setName("g")
                .setCount(1)
                .addCommand("serve");
        return service.mergeFrom(TextFormat.parse(more, Service.class)).build();
    }

    @Test
    void defaultsAreFilledInOnce() throws TextFormat.ParseException {
        Service admitted = ServiceAdmission.admit(service("principal: 'root' status {ready: 3}"));

        assertThat(admitted.getReplicas()).isOne();
        assertThat(admitted.getPort()).isEqualTo("http");
        assertThat(admitted.getPrincipal()).isEmpty();
        assertThat(admitted.hasStatus()).isFalse();
        assertThat(ServiceAdmission.admit(admitted)).isEqualTo(admitted);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            name: 'a/b' | name
            replicas: 501 | replicas
            replicas: -1 | replicas
            min_ready: 2 | minReady
            port: 'grpc' | port
            stop_delay_millis: 120001 | stopDelay
            readiness {port: 'grpc'} | readiness.port
            readiness {group: 'x'} | readiness.group
            readiness {path: 'health'} | readiness.path
            readiness {path: '/a b'} | readiness.path
            readiness {path: '@other.example/'} | readiness.path
            readiness {period_millis: 1} | readiness.period
            readiness {failure_threshold: -1} | readiness.failureThreshold
            rollout {max_surge: 0 max_unavailable: 0} | rollout.maxSurge
            rollout {max_surge: 0} min_ready: 1 | rollout.maxSurge
            scaling {min: 3 max: 2 metrics: 'q' target: 1} | scaling.min
            scaling {min: 0 max: 2 metrics: 'q' target: 1} | scaling.min
            readiness {failure_threshold: 0} | readiness.failureThreshold
            scaling {max: 2 target: 1} | scaling.metrics
            scaling {max: 2 metrics: 'q{a}' target: 1} | scaling.metrics
            scaling {max: 2 metrics: 'q{a=~"b"}' target: 1} | scaling.metrics
            scaling {max: 2 metrics: 'q{a="b" c="d"}' target: 1} | scaling.metrics
            rollout {stable_after_millis: -1} | rollout.stableAfter
            scaling {max: 2 metrics: 'q' target: nan} | scaling.target
            scaling {max: 2 metrics: 'q' target: 1 port: 'x'} | scaling.port
            scaling {max: 2 metrics: 'q' target: 1} replicas: 2 | replicas
            template {array {indices: '1'}} | template.array
            template {regions: 'any'} | template.regions
            template {groups {name: 'e' count: 2 min_count: 1}} | template.minCount
            """)
    void aSpecThatCannotWorkIsRefusedWithItsField(String more, String field) {
        assertThatThrownBy(() -> ServiceAdmission.admit(service(more)))
                .isInstanceOf(InvalidResourceException.class)
                .hasMessageStartingWith(field);
    }
}
