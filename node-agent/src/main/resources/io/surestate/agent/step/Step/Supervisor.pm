# Runs one node's ranks of a step as its children: it starts them, decides when they must die, and collects their exit codes.
package Step::Supervisor;
use strict;
use warnings;
use Linux qw(PR_SET_CHILD_SUBREAPER PR_SET_PDEATHSIG SIGKILL);
use Step::Control;
use Step::Files qw(write_file);
use Step::Job qw(PIDS_FILE fail local_time log_step report stop_grace_seconds);
use Step::Launcher;
use Step::Output;
use Step::Process qw(BROKEN_PIPE POLL_SECONDS TERMINATED WNOHANG exit_code_of pause reset_signals signal_of);
use Step::Protocol qw(INPUT_FILE RUNNING_FILE);
use Step::Tree qw(descendants identity_of);
use Syscalls qw(try_call);

# In a stop of the job, srun gets its signal up to so much earlier than this process.
use constant JOB_STOP_LEAD_SECONDS => 3 * POLL_SECONDS;

# This is the pid of the supervisor while it runs. If it fails, as on the output file of a later rank, it leaves no rank behind.
my $supervising = 0;
END { kill_descendants() if $supervising == $$ }

# $srun is the pid of srun if that is this process's parent, and false on the step's other nodes.
sub new {
    my ($class, $directory, $srun) = @_;
    my $launcher = Step::Launcher->new($directory);
    return bless {
        directory => $directory,
        srun      => $srun,
        launcher  => $launcher,
        plan      => $launcher->plan,
        control   => Step::Control->new($directory),
        running   => {},    # This maps pids to rank numbers.
        deadlines => {},    # This maps the option that set a limit to the time at which it is reached.
        exit_code => 0,
    }, $class;
}

# Returns the exit code of the step on this node.
sub run {
    my ($self) = @_;
    $self->handle_signals;
    # The orphans of the ranks become children of this process, so that no daemon gets out of its sight.
    try_call(prctl => PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
    my $file = $self->{directory}->supervisor_file;
    write_file($file, identity_of($$) . "\n") or fail("$file: $!");
    $supervising = $$;
    my $code = $self->supervise;
    $supervising = 0;
    unlink $file;
    return $code;
}

sub supervise {
    my ($self) = @_;
    $self->{launcher}->enter_directory;
    $self->{launcher}->renumber_gpus if !$self->{srun};
    return TERMINATED if $self->is_job_stopping || $self->{directory}->is_stop_requested;
    $self->{directory}->remove_ended_steps(split / /, $_) for @{ $self->{plan}{'running-steps'} // [] };
    $self->start_helpers;
    $self->start_ranks;
    local $SIG{__WARN__} = sub { $self->{output}->print_message(@_) };
    # In a stop of the job, a rank's children may still save their work when the rank has ended.
    while ($self->epilogs || $self->has_ranks || $self->{kill_at} && $self->processes || $self->is_job_stopping && $self->{output}->is_open) {
        $self->{output}->copy(POLL_SECONDS);
        $self->watch;
    }
    $self->finish;
    return $self->{pipe_broken} ? BROKEN_PIPE : $self->mpi_failure || $self->{exit_code};
}

# Step::Output calls this too while a reader has stalled, and so may do that from within any message.
sub watch {
    my ($self) = @_;
    $self->reap;
    $self->obey(@{$_}) for $self->{control}->requests;
    # Processes get SIGTERM only once, since a second one would interrupt their handlers.
    $self->terminate_ranks if !$self->were_ranks_terminated
        && ($self->has_ranks && $self->reached_limit || $self->is_cancelled || $self->mpi_failure || $self->{exit_code} && $self->{plan}{'kill-on-bad-exit'});
    kill KILL => $self->processes if $self->{kill_at} && time > $self->{kill_at};
    return;
}

# Returns the ranks and all that they have started.
sub processes {
    my ($self) = @_;
    return descendants([$$], $self->{pump} // (), $self->epilogs, $self->{open_mpi} ? $self->{open_mpi}->processes : ());
}

# Returns when this process has no child, which unlike a search of /proc proves that nothing is left.
sub kill_descendants {
    local $? = 0;
    while ((my $ended = waitpid -1, WNOHANG) >= 0) {
        next if $ended;
        kill KILL => descendants([$$]);
        pause(POLL_SECONDS / 4);
    }
    return;
}

# Takes a request of Step::Control.
sub obey {
    my ($self, $kind, $value) = @_;
    if ($kind eq 'signal') {
        kill $value, keys %{ $self->{running} };
    } elsif ($kind eq 'limit') {
        delete $self->{deadlines}{'--time'};
        $self->{deadlines}{'--time'} = $self->{started_at} + $value if $value;
    } elsif ($kind eq 'cancel' && $self->has_ranks) {
        $self->{kill_at} = 1;
        $self->report_cancellation('');
    }
    return;
}

# Tools look for these words of Slurm in a job's output.
sub report_cancellation {
    my ($self, $cause) = @_;
    my $time = local_time();
    warn 'srun: error: *** STEP ' . $self->slurm_id . " ON $ENV{SURESTATE_NODE} CANCELLED AT $time$cause ***\n";
    return;
}

# Returns JOB.STEP.
sub slurm_id {
    my ($self) = @_;
    return ($ENV{SLURM_JOB_ID} // '') . '.' . $self->number;
}

sub number {
    my ($self) = @_;
    return $self->{directory}->id =~ s/.*[.]//r;
}

sub report_stragglers {
    my ($self) = @_;
    my %running = map { $_ => 1 } values %{ $self->{running} };
    my $ranks = join '', map { ($running{ $_ - 1 } ? '-' : ',') . $_ } sort { $a <=> $b } keys %running;
    report(error => "First task exited $self->{plan}{wait}[0]s ago, so the step has reached its --wait");
    warn 'srun: StepId=' . $self->slurm_id . ' tasks ' . ($ranks =~ s/\A,|-\d+(?=-)//gr) . ": running\n";
    return;
}

sub epilogs {
    my ($self) = @_;
    return $self->{epilogs} ? $self->{epilogs}->poll : ();
}

# Returns the option, --time or --wait, whose limit has passed.
sub reached_limit {
    my ($self) = @_;
    my ($option) = grep { time > $self->{deadlines}{$_} } sort keys %{ $self->{deadlines} };
    return $option;
}

# srun has asked for the stop, or was killed before it could, or its output has lost its reader.
sub is_cancelled {
    my ($self) = @_;
    return $self->{pipe_broken} || $self->{directory}->is_stop_requested || $self->{srun} && getppid != $self->{srun};
}

# Returns the step's exit code once a rank on any node has aborted MPI, or has left the others waiting.
sub mpi_failure {
    my ($self) = @_;
    return $self->{pmi} && $self->{pmi}->failure;
}

sub were_ranks_terminated {
    my ($self) = @_;
    return $self->{kill_at} || $self->is_job_stopping;
}

# The agent stops the whole job: it has sent SIGTERM to the ranks too, and kills them after the grace period.
sub is_job_stopping {
    my ($self) = @_;
    return $self->{job_stops};
}

sub has_ranks {
    my ($self) = @_;
    return scalar %{ $self->{running} };
}

# In a process group of its own, this process gets SIGTERM only from the agent.
sub handle_signals {
    my ($self) = @_;
    setpgrp if $self->{srun};
    $SIG{TERM} = sub { $self->{job_stops} = 1; $self->{directory}->mark_job_stopping };
    $SIG{$_} = 'IGNORE' for qw(INT HUP);
    $SIG{PIPE} = sub { $self->{pipe_broken} = 1 } if ($SIG{PIPE} // '') ne 'IGNORE';
    return;
}

# Each helper is loaded only if the plan asks for it.
sub start_helpers {
    my ($self) = @_;
    my ($plan, $launcher) = @{$self}{qw(plan launcher)};
    my @ranks = $launcher->ranks;
    if ($plan->{'pmi-size'}) {
        require Step::Pmi;
        $self->{pmi} = Step::Pmi->new($plan, scalar @ranks, $self->{running}, sub { $self->is_job_stopping || $self->is_cancelled });
    }
    $self->{output} = Step::Output->new($self->{pmi}, $plan, sub { $self->watch });
    for my $epilog (@{ $plan->{'task-epilog'} // [] }) {
        require Step::Hooks;
        $self->{epilogs} = Step::Hooks->new($epilog);
    }
    $self->start_pump(grep { !$_->{input} } @ranks) if $plan->{stream};
    $self->{container} = $launcher->join_container;
    if ($self->{pmi} && $plan->{mpirun}) {
        require Step::OpenMpi;
        $self->{open_mpi} = Step::OpenMpi->new($plan, $self->{pmi}, $self->{directory}, sub { $launcher->enter_as_helper });
        $self->{open_mpi}->await_slots(sub { $self->is_job_stopping || $self->is_cancelled }, map { $_->{rank}[0] } @ranks);
    }
    return;
}

# Forks the process that copies the streamed input to a pipe for each of these ranks.
sub start_pump {
    my ($self, @ranks) = @_;
    require Step::Input;
    $self->{input} = Step::Input->new($self->{directory});
    my @ends;
    for my $rank (@ranks) {
        pipe $self->{pipes}{ $rank->{rank}[0] }, my $end or fail("pipe: $!");
        push @ends, $end;
    }
    $self->{pump} = fork // fail("fork: $!");
    return if $self->{pump};
    try_call(prctl => PR_SET_PDEATHSIG, SIGKILL, 0, 0, 0);
    delete $self->{pipes};
    $self->{input}->pump(@ends);
    exit 0;
}

sub start_ranks {
    my ($self) = @_;
    my $ended_in_wait_for_mpirun = $self->{open_mpi} && ($self->is_job_stopping || $self->is_cancelled || $self->mpi_failure);
    if (!$ended_in_wait_for_mpirun) {
        $self->start_rank($_) for $self->{launcher}->ranks;
    }
    $self->{started_at} = time;
    $self->{deadlines}{'--time'} = time + $_ for @{ $self->{plan}{seconds} // [] };
    return;
}

sub start_rank {
    my ($self, $rank) = @_;
    my ($number, $pmi, $open_mpi) = ($rank->{rank}[0], @{$self}{qw(pmi open_mpi)});
    my %extra = (
        pipe      => delete $self->{pipes}{$number},
        pmi       => $pmi && $pmi->socket_for($number),
        variables => $open_mpi && $open_mpi->variables_for($number),
    );
    my ($output, $error) = map { $self->{output}->open_stream($rank, $_) } qw(output error);
    my $pid = fork // fail("fork: $!");
    # Parent and child both create the rank's process group, so that it exists whichever runs first.
    setpgrp $pid, $pid;
    if (!$pid) {
        open STDOUT, '>&', $output;
        open STDERR, '>&', $error;
        $self->{launcher}->exec_rank($rank, %extra);
    }
    $self->{directory}->add_process(PIDS_FILE, $pid);
    $self->{running}{$pid} = $number;
    return;
}

sub reap {
    my ($self) = @_;
    while ((my $pid = waitpid -1, WNOHANG) > 0) {
        my $status = $?;
        $self->{open_mpi}->process_ended($pid, $status) if $self->{open_mpi} && !$self->is_job_stopping;
        $self->{epilogs}->process_ended($pid, $status) if $self->{epilogs};
        $self->pump_ended($status) if $pid == ($self->{pump} // 0);
        $self->rank_ended(delete $self->{running}{$pid}, $status) if exists $self->{running}{$pid};
    }
    return;
}

# The ranks take the death of the pump for the end of their input.
sub pump_ended {
    my ($self, $status) = @_;
    delete $self->{pump};
    return if !$status || $self->is_job_stopping || $self->is_cancelled;
    report(error => 'the input of the tasks broke off');
    $self->{input}->mark_closed;
    $self->{exit_code} ||= 1;
    return;
}

sub rank_ended {
    my ($self, $number, $status) = @_;
    my ($code, $signal) = (exit_code_of($status), signal_of($status));
    # The code of a rank that this process terminated must not hide the failure that was the cause.
    my $keeps_cause = $self->{kill_at} && $self->{exit_code};
    $self->{exit_code} = $code if $code > $self->{exit_code} && !$keeps_cause;
    $self->{deadlines}{'--wait'} //= time + $_ for @{ $self->{plan}{wait} // [] };
    report(error => "task $number: " . ($signal ? $self->{plan}{"signal-$signal"}[0] // "Killed by signal $signal" : "Exited with exit code $code")) if $status && !$self->{pipe_broken};
    $self->{pmi}->rank_ended($number, $code) if $self->{pmi} && !$self->were_ranks_terminated;
    $self->{open_mpi}->rank_ended($number, $code) if $self->{open_mpi};
    $self->start_epilog($number) if $self->{epilogs};
    return;
}

sub start_epilog {
    my ($self, $number) = @_;
    my ($rank) = grep { $_->{rank}[0] == $number } $self->{launcher}->ranks;
    $self->{epilogs}->start_epilog(sub { $self->{launcher}->set_environment($rank); reset_signals() });
    return;
}

sub terminate_ranks {
    my ($self) = @_;
    my $limit = $self->has_ranks && $self->reached_limit || '';
    pause(JOB_STOP_LEAD_SECONDS) if $self->processes;
    return if $self->is_job_stopping;
    $self->{kill_at} = time + stop_grace_seconds();
    my @others = grep { !exists $self->{running}{ getpgrp $_ } } $self->processes;
    # A signal to a process group also reaches a child that is being forked.
    kill '-TERM', keys %{ $self->{running} };
    kill TERM => @others;
    $self->report_cancellation(' DUE TO TIME LIMIT') if $limit eq '--time';
    $self->report_stragglers if $limit eq '--wait';
    return;
}

sub finish {
    my ($self) = @_;
    if ($self->{pump}) {
        kill KILL => $self->{pump};
        $self->{input}->mark_closed;
    }
    my $has_all_output = $self->{output}->finish;
    unlink $self->{directory}->path(INPUT_FILE);
    # A step that is ending early does not wait for the ranks of other nodes.
    $self->{open_mpi}->finish(sub { $self->{exit_code} || $self->were_ranks_terminated || $self->is_cancelled || $self->reached_limit }) if $self->{open_mpi};
    $self->{exit_code} ||= 1 if !$has_all_output;
    $self->{exit_code} ||= 1 if $self->{container} && !$self->{container}->leave;
    kill_descendants() if $self->{kill_at};
    truncate $self->{directory}->path(PIDS_FILE), 0;
    # srun was killed, and so cannot record the end.
    if ($self->{srun} && getppid != $self->{srun} && unlink $self->{directory}->path(RUNNING_FILE)) {
        log_step(cancel => $self->number);
        log_step(end => $self->number, $self->{exit_code});
    }
    return;
}

1;
