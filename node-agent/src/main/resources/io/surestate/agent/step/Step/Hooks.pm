# Runs the programs of srun's --task-prolog and --task-epilog, once for each rank and with its variables.
package Step::Hooks;
use strict;
use warnings;
use Step::Job qw(report);
use Step::Process qw(exec_failure exec_failure_code);

use constant EPILOG_SECONDS_MAX => 5;

# Runs in the rank's process, which the prolog's output changes. Exits if the prolog fails.
sub run_prolog {
    my ($program) = @_;
    my $pid = open my $output, '-|';
    exec_hook(TaskProlog => $program) if defined $pid && !$pid;
    while ($pid && defined(my $line = <$output>)) {
        $line =~ s/\r?\n\z//;
        if ($line =~ /\A\s*export\s+([^=\s]+)\s*=(.*)\z/s) {
            $ENV{$1} = $2;
        } elsif ($line =~ /\A\s*unset\s+(\S+)/) {
            delete $ENV{$1};
        } elsif ($line =~ /\A\s*print\s+(.*)\z/s) {
            syswrite STDOUT, "$1\n";
        }
    }
    return if $pid && close $output;
    warn "srun: error: TaskProlog failed status=$? on $ENV{SURESTATE_NODE}\n";
    exit 1;
}

sub exec_hook {
    my ($kind, $program) = @_;
    open STDIN, '<', '/dev/null';
    no warnings 'exec';
    exec {$program} $program;
    my $code = exec_failure_code();
    report(error => "$kind: " . exec_failure($program));
    exit $code;
}

# Returns the epilogs of a step.
sub new {
    my ($class, $program) = @_;
    return bless { program => $program, deadlines => {} }, $class;
}

# $prepare gives the new process the variables of the rank.
sub start_epilog {
    my ($self, $prepare) = @_;
    my $pid = fork // return report(error => "TaskEpilog: fork: $!");
    setpgrp $pid, $pid;
    if (!$pid) {
        $prepare->();
        open STDOUT, '>', '/dev/null';
        exec_hook(TaskEpilog => $self->{program});
    }
    $self->{deadlines}{$pid} = time + EPILOG_SECONDS_MAX;
    return;
}

# Takes the wait status of any child of the step.
sub process_ended {
    my ($self, $pid, $status) = @_;
    warn "srun: error: TaskEpilog failed status=$status on $ENV{SURESTATE_NODE}\n" if delete $self->{deadlines}{$pid} && $status;
    return;
}

# Kills the epilogs that have run for too long, and returns the pids of those that have yet to end.
sub poll {
    my ($self) = @_;
    kill '-KILL', grep { time > $self->{deadlines}{$_} } keys %{ $self->{deadlines} };
    return keys %{ $self->{deadlines} };
}

1;
