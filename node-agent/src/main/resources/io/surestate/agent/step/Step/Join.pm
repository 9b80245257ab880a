# Runs the srun of a caller who is outside the job and names it with --jobid. Both modes run under Exec, in the job's first task.
#   surestate-join prepare ID            stores the fields "folder", "umask" and "variable" that it reads
#   surestate-join srun ID ARGUMENT...   runs srun with these
# They are two calls because other accounts can read arguments, and because the input of srun may be a terminal.
package Step::Join;
use strict;
use warnings;
use Step::Files qw(by_kind encode_fields read_fields slurp write_file);
use Step::Job qw(adopt_variables decode_variables fail report scripts_directory state_directory);
use Step::Process qw(POLL_SECONDS exit_code_of pause);
use Step::Protocol qw(SIGNAL_BASE VARIABLES_FILE);

# A task is running a moment before its supervisor has described the job.
use constant START_SECONDS => 30;

my $state = state_directory();

sub fields_of {
    my ($name) = @_;
    return by_kind(split /\0/, slurp("$state/$name") // fail("$name: $!"));
}

sub prepare {
    my ($id) = @_;
    my $deadline = time + START_SECONDS;
    pause(POLL_SECONDS) while !-e join('/', $state, VARIABLES_FILE) && time <= $deadline;
    -e join('/', $state, VARIABLES_FILE) or fail('the job takes no steps from outside (expected: one that this version of the agent has started)');
    write_file("$state/join-$id", encode_fields(read_fields(\*STDIN))) or fail("$state/join-$id: $!");
    return 0;
}

sub adopt {
    my ($fields) = @_;
    adopt_variables($fields);
    decode_variables();
    umask oct for @{ $fields->{umask} // [] };
    for my $folder (@{ $fields->{folder} // [] }) {
        chdir $folder or report('warning', "couldn't chdir to $folder: $!: staying in the job's directory");
    }
    return;
}

sub srun {
    my ($id, @arguments) = @_;
    adopt(fields_of($_)) for VARIABLES_FILE, "join-$id";
    unlink "$state/join-$id";
    my $srun = fork // fail("fork: $!");
    if (!$srun) {
        exec scripts_directory() . '/slurm/srun', '--surestate-joined', @arguments or fail("srun: $!");
    }
    # The agent sends SIGTERM when the caller has gone, which srun ignores in a job. It cancels its step on SIGHUP, and may need
    # longer for that than the agent waits for this process.
    $SIG{TERM} = sub { kill 'HUP', $srun; exit SIGNAL_BASE + 15 };
    waitpid $srun, 0;
    return exit_code_of($?);
}

sub main {
    my (undef, $mode, @words) = @_;
    return $mode eq 'prepare' ? prepare(@words) : srun(@words);
}

1;
