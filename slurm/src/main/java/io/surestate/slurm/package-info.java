/**
 * Implements Slurm's commands on Surestate. The packages are layers: {@code options}, the translation in {@code batch}, the parts of
 * commands, and on top {@code commands} and {@code migrate}.
 */
@NullMarked
package io.surestate.slurm;

import org.jspecify.annotations.NullMarked;
