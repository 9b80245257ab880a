# Decides where a job follows Slurm because it was submitted in strict mode. Each function is a row of the table "Strict mode"
# in the manual. The Java class SlurmMode has the other rows, and those that both need under the same names.
package Step::SlurmMode;
use strict;
use warnings;
use Step::Protocol qw(STRICT_VARIABLE);

# The mode is read when the program starts, before a rank's variables replace the job's.
my $STRICT = defined $ENV{ +STRICT_VARIABLE };

# srun -c without a number of tasks starts as many as the cores allow.
sub fills_cpus_with_tasks { return $STRICT }

# The first run of a job has no SLURM_RESTART_COUNT.
sub unsets_first_restart_count { return $STRICT }

# A step has SLURM_DISTRIBUTION also without -m.
sub sets_default_distribution { return $STRICT }

# A step that has no MPI launcher has SLURM_STEP_ID even if its command does not name that variable.
sub sets_step_id_unasked { return $STRICT }

# Under srun --unbuffered, the standard output of a rank is a terminal.
sub unbuffers_through_terminal { return $STRICT }

# Only a second SIGINT within a second stops a step.
sub needs_second_interrupt { return $STRICT }

# The errors of a job that is stopped get a line with the cause.
sub reports_stop { return $STRICT }

# srun reports a killed task with the signal's name instead of its number.
sub names_signals { return $STRICT }

1;
