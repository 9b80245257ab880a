# Runs programs for a step's container, one at a time, with their output in a file. They end when the step is stopped.
package Step::Container::Helper;
use strict;
use warnings;
use POSIX ();
use Step::Process qw(WNOHANG exec_failure_code pause reset_signals);

use constant { POLL_SECONDS => 0.005, LOG_FILE => 'helper-output', LOG_BYTES_MAX => 1 << 16 };

# $directory is a Step::Directory.
sub new {
    my ($class, $directory) = @_;
    return bless { directory => $directory }, $class;
}

sub path {
    my ($self, $name) = @_;
    return $self->{directory}->path($name);
}

sub is_stopped {
    my ($self) = @_;
    my $directory = $self->{directory};
    return $directory->is_stop_requested || $directory->is_job_stopping || $directory->is_gone;
}

# Runs the words that $prepare returns in the child, and returns its wait status.
sub run {
    my ($self, $prepare) = @_;
    unlink $self->path(LOG_FILE);
    my $pid = fork // die "fork: $!\n";
    setpgrp $pid, $pid;
    if (!$pid) {
        open STDIN, '<', '/dev/null';
        open STDOUT, '>>', $self->path(LOG_FILE);
        open STDERR, '>&', \*STDOUT;
        reset_signals();
        my @words = eval { $prepare->() };
        no warnings 'exec';
        exec { $words[0] } @words if @words;
        syswrite STDERR, @words ? "$words[0]: $!\n" : $@;
        POSIX::_exit(@words ? exec_failure_code() : 1);
    }
    until (waitpid $pid, WNOHANG) {
        kill KILL => -$pid if $self->is_stopped;
        pause(POLL_SECONDS);
    }
    return $?;
}

# Returns the end of what the last program has printed.
sub output {
    my ($self) = @_;
    open my $log, '<', $self->path(LOG_FILE) or return '';
    seek $log, -1 * LOG_BYTES_MAX, 2;
    read $log, my $text, LOG_BYTES_MAX;
    return $text // '';
}

1;
