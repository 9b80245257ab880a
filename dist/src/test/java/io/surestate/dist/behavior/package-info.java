/** These tests run the same command lines on releases and on this build, and compare what users' programs would see. */
@NullMarked
package io.surestate.dist.behavior;

import org.jspecify.annotations.NullMarked;
