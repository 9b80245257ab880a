# Has the words in which Slurm reports that a job was stopped or a task was killed. Users search their output for them.
package Step::SlurmText;
use strict;
use warnings;
use Step::Job qw(state_directory);
use Step::Protocol qw(SRUN_JOB_VARIABLE STOP_CAUSE_PREFIX);

# The keys are values of EndCode. Slurm does not know stalls.
my %CAUSES = (CANCELLED => '', TIME_LIMIT => 'TIME LIMIT', DEADLINE => 'TIME LIMIT', PREEMPTED => 'PREEMPTION',
    NODE_FAILED => 'NODE FAILURE', REQUEUED => 'JOB REQUEUE', MOVED => 'JOB REQUEUE', STALLED => 'STALL');

# These are the C library's names of the signals that end a process.
my %SIGNALS = (1 => 'Hangup', 2 => 'Interrupt', 3 => 'Quit', 4 => 'Illegal instruction', 5 => 'Trace/breakpoint trap', 6 => 'Aborted',
    7 => 'Bus error', 8 => 'Floating point exception', 9 => 'Killed', 10 => 'User defined signal 1', 11 => 'Segmentation fault',
    12 => 'User defined signal 2', 13 => 'Broken pipe', 14 => 'Alarm clock', 15 => 'Terminated', 24 => 'CPU time limit exceeded',
    25 => 'File size limit exceeded', 31 => 'Bad system call');

sub signal_name {
    my ($number) = @_;
    return $SIGNALS{$number};
}

# Returns the line about the stop that the agent has announced, once. It returns nothing for a stop with another cause.
sub take_stop_line {
    my $mark = (state_directory() =~ s{[^/]+\z}{}r) . STOP_CAUSE_PREFIX . 'END_CODE_';
    my ($cause) = grep { unlink "$mark$_" } sort keys %CAUSES or return;
    my ($seconds, $minute, $hour, $day, $month, $year) = localtime;
    return sprintf "slurmstepd: error: *** %s ON %s CANCELLED AT %04d-%02d-%02dT%02d:%02d:%02d%s ***\n",
        $ENV{ +SRUN_JOB_VARIABLE } ? "STEP $ENV{SLURM_JOB_ID}.0" : "JOB $ENV{SLURM_JOB_ID}", $ENV{SURESTATE_NODE},
        $year + 1900, $month + 1, $day, $hour, $minute, $seconds, $CAUSES{$cause} && " DUE TO $CAUSES{$cause}";
}

1;
