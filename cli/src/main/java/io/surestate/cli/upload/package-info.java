/** Packs and sends the directories that jobs and services name. */
@NullMarked
package io.surestate.cli.upload;

import org.jspecify.annotations.NullMarked;
