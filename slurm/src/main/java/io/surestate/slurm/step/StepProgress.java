package io.surestate.slurm.step;

import com.google.protobuf.ByteString;
import io.surestate.command.CliContext;
import io.surestate.command.OutputClosedException;
import io.surestate.command.SrunProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * Keeps with the thin client how far a step has come, so that another resident process can resume it if this one is killed. An srun
 * that is a JVM keeps nothing, since its death cancels its step. Thread-safe.
 */
final class StepProgress {
    enum Fact {
        /** The step has its slots. Every other fact comes after this one. */
        GRANT,
        /** These are the port and the secret of its {@link PmiExchange}. */
        PMI,
        /** Its start is recorded, its files are emptied and its containers run, so its tasks may have started. */
        PREPARED,
        /** This is the position of its {@link StepInput}. */
        INPUT,
        /** The files for the supervisor on this node are written. */
        LOCAL_PLAN,
        /** It is being stopped, and must end with this exit code. */
        ABORT,
        /** All its nodes have ended, and this is its exit code. */
        EXIT
    }

    private final CliContext context;
    private final Optional<SrunProcess.ThinClient> client;
    private final boolean resumed;

    StepProgress(CliContext context, SrunProcess srun) throws IOException {
        this.context = context;
        this.client = srun instanceof SrunProcess.ThinClient thin ? Optional.of(thin) : Optional.empty();
        this.resumed =
                client.isPresent() && !client.get().recall(Fact.GRANT.name()).isEmpty();
    }

    /** Returns what an earlier process has kept. */
    Optional<String> recall(Fact fact) {
        return Optional.of(recall(fact.name()).toStringUtf8()).filter(value -> !value.isEmpty());
    }

    private ByteString recall(String key) {
        try {
            return resumed ? client.orElseThrow().recall(key) : ByteString.EMPTY;
        } catch (IOException clientGone) {
            throw new UncheckedIOException(clientGone);
        }
    }

    void keep(Fact fact) {
        keep(fact, "yes");
    }

    void keep(Fact fact, String value) {
        keep(fact, value, 0);
    }

    /** Also lets the client forget so many bytes of its input. It waits while the client's output has a stalled reader. */
    void keep(Fact fact, String value, int usedInput) {
        try {
            if (client.isPresent()) {
                client.get()
                        .keep(
                                fact.name(),
                                ByteString.copyFromUtf8(value),
                                usedInput,
                                ByteString.EMPTY,
                                ByteString.EMPTY);
            }
        } catch (IOException clientGone) {
            // The step is then cancelled.
        }
    }

    /** Returns the output of one of the step's other nodes, which goes on where an earlier process has left it. */
    RemoteOutput outputOf(int node, int nodesOfJob) {
        String key = "output " + node;
        return client.map(thin -> new RemoteOutput(printer(thin, key), recall(key), nodesOfJob))
                .orElseGet(() -> new RemoteOutput(context.out(), context.err(), nodesOfJob));
    }

    private RemoteOutput.Printer printer(SrunProcess.ThinClient thin, String key) {
        return (output, errors, position) -> {
            Optional<String> failure;
            try {
                failure = thin.keep(key, position, 0, output, errors);
            } catch (IOException clientGone) {
                throw new OutputClosedException();
            }
            if (failure.isPresent()) {
                if (!failure.get().contains("Broken pipe")) {
                    context.err().println("ssctl: output: not written: " + failure.get());
                }
                throw new OutputClosedException();
            }
        };
    }
}
