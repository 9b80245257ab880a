# Tells a program about the sbatch job that it runs in.
package Step::Job;
use strict;
use warnings;
use Exporter qw(import);
use Step::Files qw(append_file encode_fields slurp write_file);
use Step::Process qw(POLL_SECONDS pause);
use Step::Protocol qw(DEFAULT_STOP_GRACE_MILLIS ENCODED_VARIABLE_PREFIX STATE_DIRECTORY STEP_DIRECTORY_PREFIX STEP_LOG_FILE);

our @EXPORT_OK = qw(PIDS_FILE TERMINAL_FILE scripts_directory task_directory state_directory step_directory log_step stop_grace_seconds
    publish await adopt_variables local_time restore_environment uptime report fail);

# This file of a step lists its ranks on this node, for Step::Tree. The supervisor empties it when it ends.
use constant PIDS_FILE => 'pids';
# This one exists if its only rank runs on a terminal.
use constant TERMINAL_FILE => 'terminal';

my $STATE = ($ENV{SURESTATE_HOSTFILE} // '') =~ s{[^/]+/[^/]+\z}{STATE_DIRECTORY}er;

# Returns the directory with the programs and modules of this version.
sub scripts_directory {
    return __FILE__ =~ s{/Step/Job[.]pm\z}{}r;
}

sub task_directory {
    return $STATE =~ s{/[^/]*\z}{}r;
}

# Returns the directory in which the job's programs on this node keep their files.
sub state_directory {
    return $STATE;
}

# Writes a file there that appears whole.
sub publish {
    my ($name, @fields) = @_;
    write_file("$STATE/$name.part", encode_fields(@fields)) and rename "$STATE/$name.part", "$STATE/$name"
        or die "srun: $STATE/$name: $!\n";
    return;
}

sub await {
    my ($name, $seconds) = @_;
    my $deadline = time + $seconds;
    pause(POLL_SECONDS / 2) while !-e "$STATE/$name" && time <= $deadline;
    return -e "$STATE/$name";
}

sub step_directory {
    my ($id) = @_;
    return "$STATE/" . STEP_DIRECTORY_PREFIX . $id;
}

# Adds a line to the log of this node's srun, as io.surestate.api.StepLog reads it.
sub log_step {
    my ($kind, $number, @values) = @_;
    append_file("$STATE/../" . STEP_LOG_FILE, join(' ', $kind, $number, time, @values) . "\n");
    return;
}

# Takes fields by kind, and follows "unset" and "variable".
sub adopt_variables {
    my ($fields) = @_;
    delete @ENV{ @{ $fields->{unset} // [] } };
    /\A([^=]+)=(.*)\z/s and $ENV{$1} = $2 for @{ $fields->{variable} // [] };
    return;
}

sub local_time {
    my ($seconds, $minute, $hour, $day, $month, $year) = localtime;
    return sprintf '%d-%02d-%02dT%02d:%02d:%02d', $year + 1900, $month + 1, $day, $hour, $minute, $seconds;
}

# Restores the variables that a job cannot store as they are, such as Bash functions and the bytes that the Java class RawText has
# escaped. As Slurm does, it also creates the submitter's TMPDIR on this node, or else falls back to /tmp.
sub restore_environment {
    my $prefix = ENCODED_VARIABLE_PREFIX;
    for my $name (keys %ENV) {
        $ENV{"BASH_FUNC_$1%%"} = delete $ENV{$name} if $name =~ /\ASLURM_BASH_FUNC_(\w+)\z/;
        my ($digits) = $name =~ /\A$prefix((?:[0-9a-f]{2})+)\z/ or next;
        $ENV{ pack 'H*', $digits } = delete($ENV{$name}) =~ s/\xF4\x8F([\xBA\xBB])(.)/chr(ord($2) + 64 * (ord($1) & 1))/gesr;
    }
    return if !defined $ENV{TMPDIR} || mkdir($ENV{TMPDIR}, 0700) || (-d $ENV{TMPDIR} && -w _);
    warn "slurmstepd: error: Unable to create TMPDIR [$ENV{TMPDIR}]: $!\nslurmstepd: error: Setting TMPDIR to /tmp\n";
    $ENV{TMPDIR} = '/tmp';
    return;
}

# Returns the time between SIGTERM and SIGKILL when the task is stopped.
sub stop_grace_seconds {
    return ($ENV{SURESTATE_STOP_GRACE_MILLIS} // DEFAULT_STOP_GRACE_MILLIS) / 1000;
}

# Returns seconds of a clock that nobody sets.
sub uptime {
    return (split ' ', slurp('/proc/uptime') // time)[0];
}

# Prints an error or a warning of this node, as Slurm's srun does.
sub report {
    my ($level, $message) = @_;
    warn "srun: $level: $ENV{SURESTATE_NODE}: $message\n";
    return;
}

# Ends this process, by default with exit code 1.
sub fail {
    my ($message, $code) = @_;
    warn "srun: $ENV{SURESTATE_NODE}: $message\n";
    exit($code // 1);
}

1;
