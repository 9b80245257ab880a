/** Downloads the upload and the inputs of a task before it starts. */
@NullMarked
package io.surestate.agent.staging;

import org.jspecify.annotations.NullMarked;
