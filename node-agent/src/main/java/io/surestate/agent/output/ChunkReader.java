package io.surestate.agent.output;

import io.surestate.api.v1.OutputChunk;
import java.io.IOException;
import java.util.Optional;

/** Reads the output of a task. */
interface ChunkReader {
    /** Returns nothing if there is nothing new. */
    Optional<OutputChunk.Builder> next() throws IOException;
}
