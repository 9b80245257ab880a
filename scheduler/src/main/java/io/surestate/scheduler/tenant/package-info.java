/** Models the tenant tree with its quotas, usage and fair share. Pure. */
@NullMarked
package io.surestate.scheduler.tenant;

import org.jspecify.annotations.NullMarked;
