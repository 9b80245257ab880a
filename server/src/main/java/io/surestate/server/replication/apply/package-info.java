/**
 * From committed entries to published views: {@link io.surestate.server.replication.apply.ApplyLoop} decides and applies in groups on one thread,
 * {@link io.surestate.server.replication.apply.Views} publishes what readers, watchers and controllers look at.
 */
@NullMarked
package io.surestate.server.replication.apply;

import org.jspecify.annotations.NullMarked;
