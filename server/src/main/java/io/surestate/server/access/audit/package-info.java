/** The audit log: what each server records about calls, and queries over all servers. */
@NullMarked
package io.surestate.server.access.audit;

import org.jspecify.annotations.NullMarked;
