# surestate-step reap ID: stops a step, and exits with REAPED once none of its processes is left on this node.
package Step::Mode::Reap;
use strict;
use warnings;
use Fcntl qw(O_NONBLOCK O_RDONLY);
use Step::Files qw(slurp);
use Step::Job qw(PIDS_FILE stop_grace_seconds);
use Step::Process qw(POLL_SECONDS READ_BYTES pause);
use Step::Protocol qw(REAPED RUNNING_FILE STOP_FILE STOP_MARGIN_SECONDS);
use Step::Tree qw(all_processes descendants listed_in);

sub main {
    my (undef, $directory) = @_;
    # A supervisor or a rank on a terminal first records itself and then looks for this file, so one side sees the other.
    await_supervisor($directory, $directory->mark_once(STOP_FILE) + stop_grace_seconds() + STOP_MARGIN_SECONDS);
    # The other processes get SIGTERM only once, also if this call is repeated.
    while (my @remaining = remaining($directory)) {
        kill TERM => @remaining if !$directory->has('terminated');
        kill KILL => @remaining if time > $directory->mark_once('terminated') + stop_grace_seconds();
        pause(POLL_SECONDS);
    }
    drain($directory);
    unlink $directory->path(RUNNING_FILE);
    return REAPED;
}

# One that outlasts the deadline hangs, as on a stalled reader. It is killed last, since it adopts the step's orphans.
sub await_supervisor {
    my ($directory, $deadline) = @_;
    while (my ($supervisor) = listed_in($directory->supervisor_file)) {
        drain($directory);
        kill KILL => $supervisor if time > $deadline && !kill KILL => descendants([$supervisor]);
        pause(POLL_SECONDS / 4);
    }
    unlink $directory->supervisor_file;
    return;
}

# Discards the output that no call of attach copies any more.
sub drain {
    my ($directory) = @_;
    for my $name (qw(out err)) {
        sysopen my $pipe, $directory->path($name), O_RDONLY | O_NONBLOCK or next;
        1 while !listed_in($directory->path('attached')) && sysread $pipe, my $discarded, READ_BYTES;
    }
    return;
}

sub has_variables {
    my ($pid, @wanted) = @_;
    my %has = map { $_ => 1 } split /\0/, slurp("/proc/$pid/environ") // '';
    return !grep { !$has{$_} } @wanted;
}

# Returns the step's processes. It records them, since one without variables is not found again once its parent has ended.
sub remaining {
    my ($directory) = @_;
    my @variables = ('SURESTATE_STEP_KEY=' . $directory->id, "SURESTATE_TOKEN=$ENV{SURESTATE_TOKEN}");
    my %is_known = map { $_ => 1 } listed_in($directory->path(PIDS_FILE));
    my @new = grep { !$is_known{$_} && has_variables($_, @variables) } all_processes();
    push @new, descendants([ keys %is_known, @new ]);
    $directory->add_process(PIDS_FILE, $_) for @new;
    return keys %is_known, @new;
}

1;
