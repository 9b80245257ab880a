# The task of a simple step on srun's own node, whose supervisor is a child of srun. Step::RunningStep calls these methods.
package Step::LocalTask;
use strict;
use warnings;
use Step::Job qw(refuse scripts_directory);
use Step::Park ();
use Step::Process qw(WNOHANG exit_code_of);
use Step::Protocol qw(STEP_PROGRAM);

sub new {
    my ($class, $id) = @_;
    return bless { id => $id }, $class;
}

sub resume {
    my ($class, $id) = @_;
    return bless { id => $id, child => Step::Park::value('child') }, $class;
}

sub start {
    my ($self) = @_;
    my $program = scripts_directory() . '/' . STEP_PROGRAM;
    $self->{child} = fork // refuse("fork: $!");
    return if $self->{child};
    exec $program, 'run', $self->{id} or refuse("$program: $!");
}

# Returns the exit code, or undef while the task runs.
sub poll {
    my ($self) = @_;
    return waitpid($self->{child}, WNOHANG) ? exit_code_of($?) : undef;
}

sub await_end {
    my ($self) = @_;
    waitpid $self->{child}, 0;
    return exit_code_of($?);
}

# Returns the numbers that resume needs, and the files whose input ends the parking.
sub parked_state {
    my ($self) = @_;
    return ({ child => $self->{child} }, {});
}

# The supervisor sees the file that asks for the stop.
sub notify_of_stop { return }

sub keeps_directory { return 0 }

1;
