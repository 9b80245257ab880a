package io.surestate.client.scheduler;

import io.surestate.api.FramedChannel;
import io.surestate.api.v1.PlaceGangRequest;
import io.surestate.api.v1.PlaceGangResponse;
import io.surestate.api.v1.Plan;
import io.surestate.api.v1.SchedulerMessage;
import io.surestate.api.v1.SimulatorMessage;
import io.surestate.api.v1.WatchResponse;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs a scheduler's function for {@code ssctl simulate}. An exception of the function ends the run. */
final class Simulation {
    private Simulation() {}

    /** Returns when the run is over. */
    static void run(Path socket, String name, Consumer<Round> function, boolean telemetry) {
        Readings readings = new Readings();
        if (telemetry) {
            readings.want();
        }
        try (FramedChannel simulator = new FramedChannel(SocketChannel.open(UnixDomainSocketAddress.of(socket)))) {
            Cache cache = new Cache(name, "", new Clock(), readings);
            Optional<SimulatorMessage> current = exchange(
                    simulator, SchedulerMessage.newBuilder().setName(name).setTelemetry(telemetry));
            while (current.isPresent()) {
                WatchResponse changes = current.get().getRound();
                cache.apply(changes.getEventsList(), changes.getRevision());
                Plan.Builder plan = Plan.newBuilder().setScheduler(name);
                readings.add(current.get().getReadingsList(), changes.getTimeMillis());
                if (readings.advance(changes.getTimeMillis())
                        || !cache.waiting().isEmpty()
                        || cache.clock().isDue(changes.getTimeMillis())) {
                    new Round(
                                    cache,
                                    Offer.waiting(cache, cache.waiting(), false),
                                    changes.getTimeMillis(),
                                    request -> placeGang(simulator, request))
                            .run(function)
                            .forEach(decision -> plan.addGangs(decision.gang()));
                }
                current = exchange(
                        simulator, SchedulerMessage.newBuilder().setPlan(plan).setWakeMillis(cache.clock().wakeMillis));
            }
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private static PlaceGangResponse placeGang(FramedChannel simulator, PlaceGangRequest request) {
        try {
            return exchange(simulator, SchedulerMessage.newBuilder().setPlaceGang(request))
                    .orElseThrow(() -> new EOFException("the simulator has ended"))
                    .getPlaceGang();
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }

    private static Optional<SimulatorMessage> exchange(FramedChannel simulator, SchedulerMessage.Builder message)
            throws IOException {
        simulator.write(message.build());
        return simulator.read(SimulatorMessage.parser());
    }
}
