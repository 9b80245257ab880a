# The files of a container of srun's steps on this node, as one step sees them. Methods die with a message on failure.
#
# Its directory has the writable layer (upper, work), the fields that describe it while it runs (config), a file that its
# monitor locks (running), the image of a named container (image), and the files that were created to mount others on
# (mount-points). In "steps", each step that uses it has a file, which is empty until the step begins, and then locked by the
# step's supervisor.
package Step::Container;
use strict;
use warnings;
use Fcntl qw(LOCK_EX);
use Step::Files qw(by_kind encode_fields fields_in is_locked lock_file slurp write_file);
use Step::Job qw(scripts_directory state_directory step_directory);
use Step::Process qw(pause);
use Step::Protocol qw(STOP_FILE);

use constant { POLL_SECONDS => 0.02, SYSTEM_PATH => '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin' };

# Runs "surestate-container start ID FIELD..." or "surestate-container srun ARGUMENT...". See docs/develop/steps.md.
sub main {
    my (undef, $mode, @arguments) = @_;
    require Step::Container::Start and return Step::Container::Start->main(@arguments) if $mode ne 'srun';
    $ENV{SURESTATE_SCRIPTS} = scripts_directory();
    exec scripts_directory() . '/slurm/srun', "--nodelist=$ENV{SURESTATE_NODE}", @arguments or die "srun: $!\n";
}

sub new {
    my ($class, $name, $step) = @_;
    return bless { directory => state_directory() . "/$name", step => $step }, $class;
}

# Returns the container to which add_step has added this step.
sub of_step {
    my ($class, $step) = @_;
    return $class->new((readlink(step_directory($step) . '/container') // '') =~ s{.*/}{}r || 'none', $step);
}

sub directory {
    my ($self) = @_;
    return $self->{directory};
}

# Serializes starting, joining and ending the job's containers. Nothing is locked once the job's files are gone.
sub lock_all {
    return lock_file(state_directory() . '/containers.lock') // 1;
}

sub is_running {
    my ($self) = @_;
    return is_locked("$self->{directory}/running");
}

# Returns the handle that keeps it so.
sub mark_running {
    my ($self) = @_;
    unlink "$self->{directory}/config";
    return lock_file("$self->{directory}/running") // die "$self->{directory}/running: $!\n";
}

sub step_files {
    my ($self) = @_;
    opendir my $steps, "$self->{directory}/steps" or return;
    return map { "$self->{directory}/steps/$_" } grep { !/\A\./ } readdir $steps;
}

# Steps that have not begun count until they or the job are stopped.
sub is_used {
    my ($self, $job_stops) = @_;
    for my $file ($self->step_files) {
        my $stop = step_directory($file =~ s{.*/}{}r) . '/' . STOP_FILE;
        return 1 if is_locked($file);
        return 1 if -z $file && !$job_stops && !-e $stop;
    }
    return 0;
}

# Returns the lock, once the container is either in use or gone.
sub lock_when_settled {
    my ($self) = @_;
    while (1) {
        my $lock = lock_all();
        # Its start was killed, as when the Exec's stream broke.
        unlink $self->step_files if $self->is_running && !-e "$self->{directory}/config";
        return $lock if !$self->is_running || $self->is_used;
        undef $lock;
        pause(POLL_SECONDS);
    }
    return;
}

sub stored_image {
    my ($self) = @_;
    return scalar slurp("$self->{directory}/image");
}

sub has_step {
    my ($self) = @_;
    return -e "$self->{directory}/steps/$self->{step}";
}

sub add_step {
    my ($self) = @_;
    my $step = step_directory($self->{step});
    mkdir $_, 0700 for $self->{directory}, "$self->{directory}/steps", $step;
    write_file("$self->{directory}/steps/$self->{step}") or die "$self->{directory}: $!\n";
    symlink $self->{directory}, "$step/container";
    return;
}

sub mounts_of {
    my ($request) = @_;
    return join "\n", map { @{ $request->{$_} // [] } } qw(source target flags);
}

# Records a container that has started. One that is kept outlasts its steps.
sub publish {
    my ($self, $request, $keep, @fields) = @_;
    push @fields, "image $request->{image}[0]", 'mounts ' . mounts_of($request), map { "$_ 1" } grep { $request->{$_} } qw(remap-root read-only);
    my %content = (config => encode_fields(@fields), $keep ? (image => $request->{image}[0]) : ());
    for my $name (keys %content) {
        write_file("$self->{directory}/$name", $content{$name}) or die "$self->{directory}/$name: $!\n";
    }
    return;
}

sub config {
    my ($self) = @_;
    return $self->{config} //= by_kind(fields_in("$self->{directory}/config"));
}

# Returns the handle whose lock keeps the container in use. The caller must hold the lock of all containers.
sub begin_step {
    my ($self) = @_;
    $self->is_running and open my $use, '+<', "$self->{directory}/steps/$self->{step}" or die "the step's container has ended\n";
    flock $use, LOCK_EX;
    truncate $use, 1;
    return $use;
}

# Returns when the container is gone, unless another step uses it.
sub remove_step {
    my ($self) = @_;
    unlink "$self->{directory}/steps/$self->{step}";
    $self->lock_when_settled;
    return;
}

1;
