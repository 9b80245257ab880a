# The directory of one step on this node, through which the step's processes talk to each other.
package Step::Directory;
use strict;
use warnings;
use Step::Files qw(append_file slurp write_file);
use Step::Job qw(PIDS_FILE TERMINAL_FILE fail state_directory step_directory);
use Step::Protocol qw(CONTROL_FILE INPUT_FILE INPUT_SUFFIX PLAN_FILE RUNNING_FILE STEP_DIRECTORY_PREFIX STOP_FILE);
use Step::Tree qw(identity_of listed_in);

my $JOB_STOPS_FILE = 'job-stops';

# Any call may be the first to arrive, also that which stops the step.
sub create {
    my ($class, $id) = @_;
    my $self = bless { id => $id, path => step_directory($id) }, $class;
    mkdir $_, 0700 for state_directory(), $self->{path};
    return $self;
}

sub id {
    my ($self) = @_;
    return $self->{id};
}

sub path {
    my ($self, @name) = @_;
    return join '/', $self->{path}, @name;
}

sub has {
    my ($self, $name) = @_;
    return -e $self->path($name);
}

# The directory is deleted when the job's script ends.
sub is_gone {
    my ($self) = @_;
    return !-d $self->{path};
}

sub load {
    my ($self, $name) = @_;
    return scalar slurp($self->path($name));
}

sub store {
    my ($self, $name, @content) = @_;
    write_file($self->path($name), @content) or fail($self->path($name) . ": $!");
    return;
}

# Creates an empty file unless it exists, and returns when it was created.
sub mark_once {
    my ($self, $name) = @_;
    mkdir $self->{path}, 0700;
    $self->store($name) if !$self->has($name);
    return (stat $self->path($name))[9] // time;
}

# Adds a process to a file that Step::Tree reads.
sub add_process {
    my ($self, $name, $pid) = @_;
    append_file($self->path($name), identity_of($pid) . "\n");
    return;
}

# This file names the supervisor while it runs. It lies beside the directory, which srun may delete before that ends.
sub supervisor_file {
    my ($self) = @_;
    return "$self->{path}.supervisor";
}

# Deletes the directories of the earlier steps of the same srun node, except for those with these numbers, which still run.
# Otherwise a job of many steps would fill the node. What a container keeps there stays.
sub remove_ended_steps {
    my ($self, @running) = @_;
    my ($origin, $own) = $self->{id} =~ /\A(.*[.])(\d+)\z/ or return;
    my %running = map { $_ => 1 } @running;
    my $prefix = STEP_DIRECTORY_PREFIX . $origin;
    opendir my $entries, state_directory() or return;
    for my $number (grep { $_ < $own && !$running{$_} } map { /\A\Q$prefix\E(\d+)\z/ } readdir $entries) {
        my $path = step_directory($origin . $number);
        # Its srun may have been killed, and have left the ranks running.
        next if listed_in("$path/" . PIDS_FILE) || listed_in("$path.supervisor");
        unlink map { "$path/$_" } CONTROL_FILE, INPUT_FILE, PIDS_FILE, PLAN_FILE, RUNNING_FILE, STOP_FILE, TERMINAL_FILE, qw(out err chunk lock status attached terminated relayed);
        unlink $path . INPUT_SUFFIX . '/closed';
        rmdir for "$path/started", $path, $path . INPUT_SUFFIX;
    }
    return;
}

sub is_stop_requested {
    my ($self) = @_;
    return $self->has(STOP_FILE);
}

sub mark_job_stopping {
    my ($self) = @_;
    write_file($self->path($JOB_STOPS_FILE));
    return;
}

sub is_job_stopping {
    my ($self) = @_;
    return $self->has($JOB_STOPS_FILE);
}

1;
