package io.surestate.server.subsystem.node.session;

import com.google.protobuf.ByteString;

/**
 * A session whose agent offers attestation evidence.
 *
 * @param epoch of its registration
 * @param keySha256 of the TLS key that authenticated its connection; empty = none did
 */
public record AttestingAgent(String node, long epoch, ByteString keySha256) {}
