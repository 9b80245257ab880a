# Runs the srun of a caller who is outside the job and names it with --jobid. Both modes run under Exec, in the job's first task.
#   surestate-join prepare ID            stores the fields "folder", "umask" and "variable" that it reads
#   surestate-join srun ID ARGUMENT...   runs srun with these
# They are two calls because other accounts can read arguments, and because the input of srun may be a terminal.
package Step::Join;
use strict;
use warnings;
use Step::Files qw(by_kind fields_in read_fields);
use Step::Job qw(adopt_variables await restore_environment fail publish report scripts_directory state_directory);
use Step::Process qw(TERMINATED exit_code_of);
use Step::Protocol qw(VARIABLES_FILE);

# A task is running a moment before its supervisor has described the job.
use constant START_SECONDS => 30;

my $state = state_directory();

sub prepare {
    my ($id) = @_;
    await(VARIABLES_FILE, START_SECONDS) or fail('the job takes no steps from outside (expected: one that this version of the agent has started)');
    publish("join-$id", read_fields(\*STDIN));
    return 0;
}

sub adopt {
    my ($fields) = @_;
    adopt_variables($fields);
    restore_environment();
    umask oct for @{ $fields->{umask} // [] };
    for my $folder (@{ $fields->{folder} // [] }) {
        chdir $folder or report('warning', "couldn't chdir to $folder: $!: staying in the job's directory");
    }
    return;
}

sub srun {
    my ($id, @arguments) = @_;
    adopt(by_kind(fields_in("$state/$_"))) for VARIABLES_FILE, "join-$id";
    unlink "$state/join-$id" or fail("join-$id: $!");
    my $srun = fork // fail("fork: $!");
    if (!$srun) {
        exec scripts_directory() . '/slurm/srun', '--surestate-joined', @arguments or fail("srun: $!");
    }
    # The agent sends SIGTERM when the caller has gone, which srun ignores in a job. It cancels its step on SIGHUP, and may need
    # longer for that than the agent waits for this process.
    $SIG{TERM} = sub { kill 'HUP', $srun; exit TERMINATED };
    waitpid $srun, 0;
    return exit_code_of($?);
}

sub main {
    my (undef, $mode, @words) = @_;
    return $mode eq 'prepare' ? prepare(@words) : srun(@words);
}

1;
