/** Answers the leader's attestation challenges with evidence from the kernel or from a program. */
@NullMarked
package io.surestate.agent.attestation;

import org.jspecify.annotations.NullMarked;
