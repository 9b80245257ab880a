/** Challenges agents for attestation evidence, and logs the verdicts. */
@NullMarked
package io.surestate.server.subsystem.attestation;

import org.jspecify.annotations.NullMarked;
