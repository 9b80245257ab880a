package io.surestate.server.subsystem.webhook;

import com.google.common.base.Suppliers;
import io.surestate.api.v1.Job;
import io.surestate.api.v1.WebhookDelivery;
import io.surestate.log.v1.DeleteResources;
import io.surestate.log.v1.Envelope;
import io.surestate.server.controller.Controller;
import io.surestate.server.controller.ControllerContext;
import io.surestate.server.controller.Proposals;
import io.surestate.server.metrics.Metric;
import io.surestate.server.subsystem.ServerContext;
import io.surestate.server.subsystem.Subsystem;
import io.surestate.statemachine.resource.ResourceKinds;
import io.surestate.statemachine.state.ClusterState;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The webhooks and mails of jobs. It refuses jobs that name a destination which is not allowed, and drops the calls of earlier jobs. */
public final class WebhookSubsystem implements Subsystem {
    private static final Duration TIME_LIMIT = Duration.ofSeconds(10);
    private static final int MAIL_THREADS = 4;

    /** The rest of a response is read and dropped. */
    private static final int REPLY_BYTES_MAX = 8 << 10;

    private final Destinations destinations;
    private final WebhookController controller;

    /** It follows no redirects, which could lead to an address that is not allowed. */
    private final Supplier<HttpClient> http = Suppliers.memoize(() -> HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(TIME_LIMIT)
            .build());

    public WebhookSubsystem(ServerContext server, Destinations destinations) {
        this.destinations = destinations;
        ControllerContext context = server.controllers();
        Executor starter = server.threads().timers("surestate-webhooks", 1);
        Executor mailer = server.threads().timers("surestate-mail", MAIL_THREADS);
        controller = new WebhookController(
                server.clusterId(),
                destinations,
                context.clock()::wallMillis,
                new Outbox(
                        () -> ResourceKinds.DELIVERY.in(context.views().newest().state()),
                        names -> delete(context.proposals(), names)),
                (url, body) -> Destinations.isMail(url.toString())
                        ? CompletableFuture.supplyAsync(
                                () -> Mail.send(destinations.mail().orElseThrow(), url, body), mailer)
                        : CompletableFuture.completedFuture(url)
                                .thenComposeAsync(
                                        to -> post(
                                                http.get(),
                                                to,
                                                destinations.webhooks().format(to),
                                                body),
                                        starter),
                result -> server.meters().counter(Metric.WEBHOOK_CALLS, result).run(),
                new SplittableRandom());
    }

    /** Makes a call that is not stored. Only the leader may ask for one. */
    public void send(WebhookDelivery delivery) {
        controller.sendOnce(delivery);
    }

    private static Future<?> delete(Proposals proposals, List<String> names) {
        DeleteResources.Builder command = DeleteResources.newBuilder().setIgnoreMissing(true);
        names.forEach(name -> command.addResourcesBuilder()
                .setKind(ResourceKinds.DELIVERY.name())
                .setName(name));
        CompletableFuture<Void> answered = new CompletableFuture<>();
        proposals.propose(
                Envelope.newBuilder().setDeleteResources(command), (outcome, failure) -> answered.complete(null));
        return answered;
    }

    static CompletableFuture<Answer> post(HttpClient http, URI url, WebhookFormat format, String body) {
        ByteArrayOutputStream reply = new ByteArrayOutputStream();
        CompletableFuture<HttpResponse<Void>> call = http.sendAsync(
                HttpRequest.newBuilder(url)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofByteArrayConsumer(part -> part.ifPresent(
                        bytes -> reply.write(bytes, 0, Math.min(bytes.length, REPLY_BYTES_MAX - reply.size())))));
        return call.thenApply(response -> format.answer(
                        url,
                        response.statusCode(),
                        response.headers().firstValue("Retry-After").orElse(""),
                        reply.toByteArray()))
                .orTimeout(TIME_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((answer, failure) -> call.cancel(true));
    }

    @Override
    public List<Controller> controllers() {
        return List.of(controller);
    }

    @Override
    public Job admit(ClusterState state, Job job) {
        return new NotifyAdmission(destinations).admit(job);
    }
}
