# Decides where a job follows Slurm because it was submitted in strict mode. Each function is a row of the table "Strict mode"
# in the manual. The Java class SlurmMode has the other rows, and those that both need under the same names.
package Step::SlurmMode;
use strict;
use warnings;
use Step::Job qw(state_directory);
use Step::Protocol qw(EDITION_VARIABLE STRICT_VARIABLE VARIABLES_FILE);

# The mode is read when the program starts, before a rank's variables replace the job's.
my $STRICT = defined $ENV{ +STRICT_VARIABLE };
my ($EDITION) = ($ENV{ +EDITION_VARIABLE } // '') =~ /\A([1-9][0-9]{0,8})\z/;

# A task that was started before 0.7.0 names no edition. It has the file of variables unless 0.5.0 has started it.
sub _since {
    my ($first) = @_;
    return $STRICT && ($EDITION // (-e join('/', state_directory(), VARIABLES_FILE) ? 2 : 1)) >= $first;
}

# srun -c without a number of tasks starts as many as the cores allow.
sub fills_cpus_with_tasks { return _since(1) }

# The first run of a job has no SLURM_RESTART_COUNT.
sub unsets_first_restart_count { return _since(1) }

# A step has SLURM_DISTRIBUTION also without -m.
sub sets_default_distribution { return _since(1) }

# A step that has no MPI launcher has SLURM_STEP_ID even if its command does not name that variable.
sub sets_step_id_unasked { return _since(1) }

# Under srun --unbuffered, the standard output of a rank is a terminal.
sub unbuffers_through_terminal { return _since(1) }

# Only a second SIGINT within a second stops a step.
sub needs_second_interrupt { return _since(1) }

# The errors of a job that is stopped get a line with the cause.
sub reports_stop { return _since(2) }

# srun reports a killed task with the signal's name instead of its number.
sub names_signals { return _since(2) }

1;
