/**
 * The process that copies one data set. It needs only the JDK, and a file system that hangs holds only this process. Each character of
 * a name or a path is one of its bytes, since those need not be UTF-8.
 */
@NullMarked
package io.surestate.agent.copier;

import org.jspecify.annotations.NullMarked;
