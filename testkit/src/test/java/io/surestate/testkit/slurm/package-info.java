/** Slurm's commands and the tools that call them, on real clusters. */
package io.surestate.testkit.slurm;
