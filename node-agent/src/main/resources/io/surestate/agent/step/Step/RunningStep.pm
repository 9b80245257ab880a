# Is srun while the one task of its step runs: it passes on signals, waits for the end, and records it. The task is a
# Step::LocalTask or a Step::RemoteTask.
package Step::RunningStep;
use strict;
use warnings;
use Step::Files qw(append_file touch);
use Step::Job qw(PIDS_FILE log_step memory_mebibytes step_directory step_id stop_grace_seconds uptime);
use Step::Park ();
use Step::Process qw(HUNG_UP INTERRUPTED TERMINATED);
use Step::Protocol qw(CONTROL_FILE PLAN_FILE RUNNING_FILE STOP_FILE STOP_MARGIN_SECONDS);
use Step::Slots ();
use Step::SlurmMode ();

# So many sruns stay in memory while their tasks run, and one more for each MEBIBYTES_PER_AWAKE of the job. Each locks a byte of the
# file of slots, from FIRST_AWAKE_BYTE on. The others park, which costs CPU time for each signal and each burst of remote output.
use constant { AWAKE_MIN => 4, MEBIBYTES_PER_AWAKE => 64, FIRST_AWAKE_BYTE => 1 << 50 };

my %FORWARDED = (USR1 => 10, USR2 => 12);
my %EXIT_CODES = (HUP => HUNG_UP, INT => INTERRUPTED, TERM => TERMINATED);

# This has the step's number, the exit code for the signal that has stopped it, and the time of the last SIGINT.
my %step;

sub path {
    my (@name) = @_;
    return join '/', step_directory(step_id($step{step})), @name;
}

# Returns the exit code.
sub end_step {
    my ($task, $code) = @_;
    log_step(end => $step{step}, $code);
    unlink path(RUNNING_FILE);
    return $code if -s path(PIDS_FILE);
    unlink map { path($_) } CONTROL_FILE, PIDS_FILE, PLAN_FILE, STOP_FILE;
    rmdir path() if !$task->keeps_directory;
    return $code;
}

# In strict Slurm mode, only a second SIGINT within a second ends the step.
sub is_first_interrupt {
    my $before = $step{interrupted} // -1;
    $step{interrupted} = uptime();
    return Step::SlurmMode::needs_second_interrupt() && $step{interrupted} - $before > 1;
}

sub stop {
    my ($task, $signal) = @_;
    return if $step{signalled};
    return warn "srun: interrupt (one more within 1 sec to abort)\nsrun: StepId=$ENV{SLURM_JOB_ID}.$step{step} task 0: running\n"
        if $signal eq 'INT' && is_first_interrupt();
    $step{signalled} = $EXIT_CODES{$signal};
    log_step(cancel => $step{step});
    touch(path(STOP_FILE));
    $task->notify_of_stop;
    alarm(STOP_MARGIN_SECONDS + stop_grace_seconds());
    return;
}

# Returns the task's exit code if it has ended, and undef if this srun cannot park.
sub park {
    my ($task, $slots, @signals) = @_;
    Step::Park::block_signals('CHLD');
    my $code = $task->poll;
    if (!defined $code) {
        Step::Park::block_signals(@signals);
        my ($values, $files) = $task->parked_state;
        Step::Park::park({ %step, %{$values} }, { slots => $slots, %{$files} }, values %{$files});
    }
    Step::Park::unblock_signals();
    return $code;
}

# Returns the exit code of srun. A signal stops the step, and srun waits for that until the grace period is over.
sub await_end {
    my ($task, $slots, $begin) = @_;
    my @handled = grep { ($SIG{$_} // '') ne 'IGNORE' } keys %EXIT_CODES;
    local $SIG{QUIT} = sub { };
    local $SIG{ALRM} = sub { exit end_step($task, $step{signalled} // TERMINATED) };
    local @SIG{ keys %FORWARDED } = (sub { append_file(path(CONTROL_FILE), "signal $FORWARDED{ $_[0] }\n") }) x keys %FORWARDED;
    local @SIG{@handled} = (sub { stop($task, @_) }) x @handled;
    Step::Park::release_start_lock();
    $begin->();
    my $awake = AWAKE_MIN + int memory_mebibytes() / MEBIBYTES_PER_AWAKE;
    my $may_stay = Step::Slots::try_byte($slots, FIRST_AWAKE_BYTE + $step{step} % $awake);
    my $code = ($may_stay ? undef : park($task, $slots, qw(QUIT ALRM), keys %FORWARDED, @handled)) // $task->await_end;
    return end_step($task, $step{signalled} // $code);
}

# Starts the task of a step whose plan is written.
sub run {
    my ($task, $slots, $number) = @_;
    %step = (step => $number);
    return await_end($task, $slots, sub { $task->start });
}

# Goes on with the step in which srun parked.
sub resume {
    %step = map { $_ => Step::Park::value($_) } qw(step signalled interrupted);
    my $class = Step::Park::value('child') ? 'Step::LocalTask' : 'Step::RemoteTask';
    require($class =~ s{::}{/}r . '.pm');
    return await_end($class->resume(step_id($step{step})), Step::Park::file('slots'), \&Step::Park::unblock_signals);
}

1;
