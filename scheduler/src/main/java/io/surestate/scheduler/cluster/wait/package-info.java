/**
 * Tells readers why jobs wait. A pass only records that a search failed, and the classes here work out the exact code and the text when
 * somebody asks, on that reader's thread. Start at {@link io.surestate.scheduler.cluster.wait.WaitExplainer}.
 */
@NullMarked
package io.surestate.scheduler.cluster.wait;

import org.jspecify.annotations.NullMarked;
