/** Recognizes the type of a job from its command, image and shape, and from earlier jobs of its kind. Pure. */
@NullMarked
package io.surestate.scheduler.classify;

import org.jspecify.annotations.NullMarked;
