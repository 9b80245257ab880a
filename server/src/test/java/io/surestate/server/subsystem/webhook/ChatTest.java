package io.surestate.server.subsystem.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.surestate.api.v1.WebhookDelivery;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Posts to a mock of the chat services on loopback. */
class ChatTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final WebhookDelivery FAILED = WebhookDelivery.newBuilder()
            .setTenant("t")
            .setJob("j")
            .setEvent("FAILED")
            .build();

    private HttpServer service;
    private volatile String reply = "";
    private volatile String received = "";

    @BeforeEach
    void start() throws IOException {
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", call -> {
            try (call) {
                received = new String(call.getRequestBody().readAllBytes(), UTF_8);
                call.sendResponseHeaders(200, 0);
                call.getResponseBody().write(reply.getBytes(UTF_8));
            }
        });
        service.start();
    }

    @AfterEach
    void stop() {
        service.stop(0);
    }

    private Answer post(WebhookFormat format) {
        String origin = "http://127.0.0.1:" + service.getAddress().getPort();
        WebhookConfig config = new WebhookConfig(null, Map.of(origin, WebhookFormat.EVENT, origin + "/send", format));
        URI url = config.allowed(origin + "/send?key=secret").orElseThrow();
        String body = new Destinations(config, Optional.empty()).body("lab", url, FAILED);
        return WebhookSubsystem.post(HTTP, url, config.format(url), body).join();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TEXT     | {"text":"Job t/j failed"}
            DINGTALK | {"msgtype":"text","text":{"content":"Job t/j failed"}}
            WECOM    | {"msgtype":"text","text":{"content":"Job t/j failed"}}
            FEISHU   | {"msg_type":"text","content":{"text":"Job t/j failed"}}
            """)
    void eachServiceGetsOnlyItsOwnMembers(WebhookFormat format, String expected) {
        post(format);

        assertThat(received).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            TEXT     | ok                                          | delivered
            EVENT    | ''                                          | delivered
            EVENT    | {"code":200,"msg":"ok"}                     | delivered
            EVENT    | {"errcode":40008,"errmsg":"secret"}         | failed
            EVENT    | {"code":19002,"msg":"msg_type need"}        | failed
            DINGTALK | {"errcode":0,"errmsg":"ok"}                 | delivered
            DINGTALK | {"errcode":310000,"errmsg":"secret"}        | failed
            DINGTALK | {"errcode":130101,"errmsg":"send too fast"} | paused
            WECOM    | {"errcode":45009}                           | paused
            WECOM    | <html>Sign in to the proxy</html>           | failed
            WECOM    | {"errcode":"secret"}                        | failed
            FEISHU   | {"code":0,"msg":"success"}                  | delivered
            FEISHU   | {"StatusCode":0}                            | delivered
            FEISHU   | {"code":19024,"msg":"Key Words Not Found"}  | failed
            FEISHU   | {"code":11232}                              | paused
            """)
    void theBodyDecidesBesideTheStatus200(WebhookFormat format, String body, String expected) {
        reply = body;
        Answer answer = post(format);

        assertThat(answer.isDelivered() ? "delivered" : answer.isRetryable() ? "paused" : "failed")
                .isEqualTo(expected);
        assertThat(answer.describe()).doesNotContain("secret");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            WECOM    | {"errcode":93000,"errmsg":"bad key%3Dsecret"} | code 93000 (bad key%3D...)
            DINGTALK | {"errcode":130101,"errmsg":"too fast"}        | code 130101 (too fast)
            FEISHU   | {"code":19024,"msg":"Key Words Not Found"}    | code 19024 (Key Words Not Found)
            """)
    void aRefusalHasTheMessageOfTheService(WebhookFormat format, String body, String expected) {
        reply = body;

        assertThat(post(format).describe()).contains(expected);
    }

    @Test
    void theMessageOfARefusalIsBounded() {
        reply = "{\"errcode\":1,\"errmsg\":\"" + "x".repeat(5_000) + "\"}";

        assertThat(post(WebhookFormat.WECOM).describe()).hasSizeLessThan(300);
    }

    @Test
    void aFailedCallIsDescribedWithoutItsWrapper() {
        assertThat(Answer.describe(new CompletionException(new TimeoutException())))
                .isEqualTo("no complete answer in time");
        assertThat(Answer.describe(new CompletionException(new ConnectException())))
                .isEqualTo("java.net.ConnectException");
    }

    @Test
    void aLongPageIsNoRefusal() {
        reply = "x".repeat(1 << 20);

        assertThat(post(WebhookFormat.EVENT).isDelivered()).isTrue();
    }
}
