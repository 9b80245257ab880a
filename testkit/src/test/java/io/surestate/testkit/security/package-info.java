/** Clusters with TLS, accounts, secrets, isolation and attestation. */
package io.surestate.testkit.security;
