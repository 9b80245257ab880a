/** The ledger as it is read: who holds what. */
@NullMarked
package io.surestate.server.subsystem.ledger;

import org.jspecify.annotations.NullMarked;
