/** Verifies SEV-SNP reports and TDX and SGX quotes against a policy. Pure: no I/O, no clock, and only the JDK's cryptography. */
@NullMarked
package io.surestate.server.attestation;

import org.jspecify.annotations.NullMarked;
