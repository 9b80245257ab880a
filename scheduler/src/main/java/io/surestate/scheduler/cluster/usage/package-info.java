/** These classes follow what tenants hold and which nodes are usable, and place gangs within those bounds. */
@NullMarked
package io.surestate.scheduler.cluster.usage;

import org.jspecify.annotations.NullMarked;
