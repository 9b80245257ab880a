package io.surestate.server.transport.commands;

import io.grpc.Metadata;
import io.surestate.api.v1.StreamedResult;

/**
 * The end of a command's call.
 *
 * @param headers of its reply; empty for an error
 * @param complete ends the call for its interceptors; to be run once, without a lock
 */
record Answer(StreamedResult result, Metadata headers, Runnable complete) {}
