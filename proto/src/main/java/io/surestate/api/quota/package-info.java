/**
 * How quotas and class limits measure resources, for the scheduler and the ledger alike. Apply calls this, so a change of behavior needs
 * a feature level.
 */
@NullMarked
package io.surestate.api.quota;

import org.jspecify.annotations.NullMarked;
