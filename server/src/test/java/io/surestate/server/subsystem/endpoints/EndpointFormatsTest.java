package io.surestate.server.subsystem.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.surestate.api.v1.ListEndpointsResponse;
import io.surestate.api.v1.ServiceEndpoints;
import org.junit.jupiter.api.Test;

class EndpointFormatsTest {
    private static ServiceEndpoints.Builder service(String tenant, String name) {
        return ServiceEndpoints.newBuilder().setTenant(tenant).setName(name);
    }

    @Test
    void traefikGetsNoEmptyObjectAndNoNameTwice() {
        assertThat(TraefikConfiguration.of(ListEndpointsResponse.getDefaultInstance())
                        .toString())
                .isEqualTo("{}");
        JsonNode idle = TraefikConfiguration.of(ListEndpointsResponse.newBuilder()
                .addServices(service("a-b", "c"))
                .addServices(service("a", "b-c"))
                .build());
        assertThat(idle.toString()).doesNotContain("{}", "[]");
        assertThat(idle.at("/http/services")).hasSize(2);
        assertThat(idle.at("/http/routers")).hasSize(2);
        assertThat(idle.at("/http/middlewares")).hasSize(4);
    }

    @Test
    void traefikChecksOnlyAServiceWithAHealthPath() {
        JsonNode services = TraefikConfiguration.of(ListEndpointsResponse.newBuilder()
                        .addServices(
                                service("a", "http").setHealthPath("/health").setHealthTimeoutMillis(2_000))
                        .addServices(service("a", "tcp"))
                        .build())
                .at("/http/services");

        assertThat(services.at("/a_http/loadBalancer/healthCheck").toString().replace('"', '\''))
                .isEqualTo("{'path':'/health','interval':'1s','timeout':'2000ms','followRedirects':false}");
        assertThat(services.at("/a_tcp/loadBalancer").has("healthCheck")).isFalse();
    }

    @Test
    void prometheusGetsTheQueryAsLabelsAndNoReplicaWithoutTheMetricsPort() {
        ServiceEndpoints.Builder chat = service("a", "chat").setMetricsPath("//my%20metrics?format=a%26b&x-y=1");
        chat.addEndpointsBuilder().setReplica("chat-1").setAddress("n1:1");
        chat.addEndpointsBuilder()
                .setReplica("chat-2")
                .setAddress("n1:2")
                .setMetricsAddress("n1:3")
                .setVersion(2)
                .setNode("n1");
        assertThat(PrometheusTargets.of(ListEndpointsResponse.newBuilder()
                                .addServices(chat)
                                .build())
                        .toString()
                        .replace('"', '\''))
                .isEqualTo(
                        "[{'targets':['n1:3'],'labels':{'tenant':'a','service':'chat','replica':'chat-2','version':'2','node':'n1',"
                                + "'__metrics_path__':'//my metrics','__param_format':'a&b'}}]");
    }
}
