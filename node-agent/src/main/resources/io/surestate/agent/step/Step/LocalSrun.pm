# Acts as srun for a step of one task on this node, without a JVM. Every other step, and every error in a command line, is left
# to ssctl (io.surestate.slurm.step), with which this shares the files of slots and steps. LocalStepIT compares the two.
package Step::LocalSrun;
use strict;
use warnings;
use Cwd qw(realpath);
use Fcntl qw(F_SETLK F_SETLKW F_UNLCK F_WRLCK O_CREAT O_RDWR SEEK_SET);
use Step::CommandFiles ();
use Step::Files qw(append_file encode_fields slurp touch write_file);
use Step::Job qw(PIDS_FILE expand_file_name log_step scripts_directory state_directory step_directory step_id stop_grace_seconds);
use Step::Process qw(HUNG_UP INTERRUPTED TERMINATED exit_code_of pause);
use Step::Protocol qw(ALLOCATION_FILE CONTROL_FILE HOST_FILE OUTER_STEP_VARIABLES PLAN_FILE RUNNING_FILE SLOTS_FILE SLOT_POLL_MILLIS
    SLOT_SILENT_POLLS SLOT_WAIT_MESSAGE STEP_PROGRAM STOP_FILE STOP_MARGIN_SECONDS);
use Step::SlurmMode ();

# These are the options that such a step may have, with the values that need no further work. One with undef takes no value.
my %VALUES = (
    (map { $_ => qr/\A1\z/ } qw(ntasks nodes ntasks-per-node)),
    (map { $_ => qr/\A(?!(?:all|none|-|[0-9]+)\z)[^\\]+\z/ } qw(output error)),
    (map { $_ => qr/\Anone\z/ } qw(gpu-bind mpi)),
    (map { $_ => qr// } qw(job-name cpu-bind)),
    (map { $_ => undef } qw(label unbuffered overlap exact exclusive preserve-env quiet kill-on-bad-exit)),
    'cpus-per-task' => qr/\A[1-9][0-9]{0,5}\z/,
    'export' => qr/\AALL\z/,
    'open-mode' => qr/\A(?:append|truncate)\z/,
);
my %LONG_NAMES = qw(n ntasks N nodes c cpus-per-task o output e error J job-name l label u unbuffered E preserve-env
    Q quiet K kill-on-bad-exit);
my $OPTION_VARIABLES = qr/\A(?:SRUN_(?!CPUS_PER_TASK\z)|PYXIS_
    |SLURM_(?:OPEN_MODE|LABELIO|WAIT|TASK_PROLOG|TASK_EPILOG|MPI_TYPE|HET_SIZE|UMASK|GPU_BIND|GPUS_PER_TASK|STD(?:IN|OUT|ERR)MODE|DEBUG
        |UNBUFFEREDIO|DISTRIBUTION|HOSTFILE|EXPORT_ENV|WORKING_DIR|REMOTE_CWD|TIMELIMIT|IMMEDIATE|DISABLE_STATUS|STEP_GRES|CPU_BIND
        |MEM_BIND|PROLOG|EPILOG|BCAST|OVERCOMMIT)\z)/x;
my $interrupted_at = -1;
my %FORWARDED = (USR1 => 10, USR2 => 12);
my %EXIT_CODES = (HUP => HUNG_UP, INT => INTERRUPTED, TERM => TERMINATED);

# Returns the options by long name and the command, or nothing.
sub parse_options {
    my (@words) = @_;
    my %options;
    while (@words && $words[0] =~ /\A-/) {
        my $word = shift @words;
        last if $word eq '--';
        my ($name, $value) = $word =~ /\A--([^=]+)(?:=(.*))?\z/s ? ($1, $2) : $word =~ /\A-(.)(.+)?\z/s ? ($LONG_NAMES{$1}, $2) : ();
        return if !defined $name || !exists $VALUES{$name};
        $value //= shift @words if $VALUES{$name};
        return if $VALUES{$name} ? !defined $value || $value !~ $VALUES{$name} : defined $value;
        $options{$name} = $value // 1;
    }
    return @words && !grep({ $_ eq ':' } @words) ? (\%options, @words) : ();
}

# Returns the job's number of nodes, its CPUs on each, and the CPUs of the task; nothing unless the step is one task here.
sub place_task {
    my ($options, $state) = @_;
    my @hosts = split /\n/, slurp("$state/" . HOST_FILE) // return;
    my ($cpus) = (slurp("$state/" . ALLOCATION_FILE) // return) =~ /\A.+\n([1-9][0-9]*)(?:\(x[0-9]+\))?\n/ or return;
    my ($first, $tasks) = split / slots=/, $hosts[0];
    my $one_task = $options->{ntasks} || (@hosts == 1 || $options->{nodes}) && ($tasks == 1 || $options->{'ntasks-per-node'});
    # ssctl decides what follows from a number of tasks that the script has set, or in strict mode from --cpus-per-task alone.
    my @counts = map { $ENV{$_} // () } qw(SLURM_NTASKS SLURM_NTASKS_PER_NODE);
    my $is_counted = $options->{ntasks} || $options->{'ntasks-per-node'};
    return if !$is_counted && (grep({ $_ ne '1' } @counts) || Step::SlurmMode::fills_cpus_with_tasks() && $options->{'cpus-per-task'});
    my ($inherited) = grep { /\A[0-9]{1,6}\z/ } map { $ENV{$_} // '' } qw(SRUN_CPUS_PER_TASK SLURM_CPUS_PER_TASK);
    $inherited = 0 + ($inherited // 0) || 1;
    my $wanted = $options->{'cpus-per-task'} // ($inherited < $cpus ? $inherited : $cpus);
    return $one_task && $first eq $ENV{SURESTATE_NODE} && $wanted <= $cpus ? (scalar @hosts, $cpus, $wanted) : ();
}

# The layout is that of struct flock on 64-bit Linux. A length of 0 means all bytes from the start.
sub lock_bytes {
    my ($file, $command, $type, $start, $length) = @_;
    return fcntl $file, $command, my $range = pack 's s x4 q q i x4', $type, SEEK_SET, $start, $length, 0;
}

# Byte 0 serializes the attempts, and the next bytes stand for the CPUs of the job's first node.
sub take_cpus {
    my ($slots, $existing, $wanted) = @_;
    lock_bytes($slots, F_SETLKW, F_WRLCK, 0, 1) or die "srun: the job's CPUs cannot be locked: $!\n";
    for my $slot (1 .. $existing) {
        $wanted-- if $wanted && lock_bytes($slots, F_SETLK, F_WRLCK, $slot, 1);
    }
    lock_bytes($slots, F_SETLK, F_UNLCK, 0, $wanted ? 0 : 1);
    return !$wanted;
}

sub refuse {
    my ($message) = @_;
    warn "ssctl: srun: $message\n";
    exit 1;
}

# Returns the step's number and its id, which is unique in the job. The content of the file of slots is the next number.
sub claim_step {
    my ($slots) = @_;
    lock_bytes($slots, F_SETLKW, F_WRLCK, 0, 1) or refuse("the job's steps cannot be locked: $!");
    sysread $slots, my $next, 16;
    my $number = $next =~ /\A([0-9]{1,10})/ ? $1 : 0;
    until (mkdir step_directory(step_id($number))) {
        -d step_directory(step_id($number)) or refuse(step_directory(step_id($number)) . ': cannot be created');
        $number++;
    }
    touch(step_directory(step_id($number)) . '/' . RUNNING_FILE);
    sysseek $slots, 0, SEEK_SET;
    syswrite $slots, $number + 1;
    lock_bytes($slots, F_SETLK, F_UNLCK, 0, 1);
    return ($number, step_id($number));
}

# Returns the exit code.
sub end_step {
    my ($number, $code) = @_;
    log_step(end => $number, $code);
    my $directory = step_directory(step_id($number));
    unlink "$directory/" . RUNNING_FILE;
    return $code if -s join('/', $directory, PIDS_FILE);
    unlink map { "$directory/$_" } CONTROL_FILE, PIDS_FILE, STOP_FILE;
    rmdir $directory;
    return $code;
}

sub variable_fields {
    my ($options, $number, $has_step_id) = @_;
    my %variables = %ENV;
    delete @variables{ 'SLURM_STEP_ID', split / /, OUTER_STEP_VARIABLES };
    my %slurm = (
        (map { $_ => 1 } qw(STEP_NUM_TASKS STEP_NUM_NODES STEP_TASKS_PER_NODE)),
        (map { $_ => 1 } $options->{'preserve-env'} ? () : qw(NTASKS NPROCS NNODES TASKS_PER_NODE)),
        (map { uc(tr/-/_/r) => $options->{$_} } grep { $options->{$_} } qw(cpus-per-task ntasks-per-node)),
        (map { $_ => $ENV{SLURMD_NODENAME} } qw(STEP_NODELIST LAUNCH_NODE_IPADDR SRUN_COMM_HOST)),
        (map { $_ => $number } 'STEPID', $has_step_id ? 'STEP_ID' : ()),
        (Step::SlurmMode::sets_default_distribution() ? (DISTRIBUTION => 'cyclic') : ()),
        (map { $_ => 0 } qw(NODEID GTIDS PROCID LOCALID)),
    );
    $variables{"SLURM_$_"} = $slurm{$_} for keys %slurm;
    return map { "variable $_=$variables{$_}" } sort keys %variables;
}

# Also empties the files that exist, since the task appends to them.
sub output_fields {
    my ($options, $number) = @_;
    my %patterns = (output => $options->{output}, error => $options->{error} // $options->{output});
    my @fields = $options->{label} ? 'label 0: ' : ();
    for my $stream (grep { defined $patterns{$_} } qw(output error)) {
        my $file = expand_file_name($patterns{$stream}, s => $number, J => "$ENV{SLURM_JOB_ID}.$number",
            a => $ENV{SLURM_ARRAY_TASK_ID} // '', u => $ENV{USER} // '');
        if (-f $file && ($options->{'open-mode'} // '') ne 'append') {
            truncate $file, 0 or refuse("$file: $!");
        }
        push @fields, "$stream $file";
    }
    return @fields;
}

# In strict Slurm mode, only a second SIGINT within a second ends the step.
sub is_first_interrupt {
    my ($now) = split ' ', slurp('/proc/uptime') // time;
    my $is_first = Step::SlurmMode::needs_second_interrupt() && $now - $interrupted_at > 1;
    $interrupted_at = $now;
    return $is_first;
}

# Returns the exit code of srun. A signal stops the step, and srun waits for that until the grace period is over.
sub run_step {
    my ($number, $id) = @_;
    my $program = scripts_directory() . '/' . STEP_PROGRAM;
    my $signalled;
    my @handled = grep { ($SIG{$_} // '') ne 'IGNORE' } keys %EXIT_CODES;
    local $SIG{QUIT} = sub { };
    local $SIG{ALRM} = sub { exit end_step($number, $signalled) };
    local @SIG{ keys %FORWARDED } = (sub { append_file(step_directory($id) . '/' . CONTROL_FILE, "signal $FORWARDED{ $_[0] }\n") }) x keys %FORWARDED;
    local @SIG{@handled} = (sub {
        my ($signal) = @_;
        return if $signalled;
        return warn "srun: interrupt (one more within 1 sec to abort)\nsrun: StepId=$ENV{SLURM_JOB_ID}.$number task 0: running\n"
            if $signal eq 'INT' && is_first_interrupt();
        $signalled = $EXIT_CODES{$signal};
        log_step(cancel => $number);
        touch(step_directory($id) . '/' . STOP_FILE);
        alarm(STOP_MARGIN_SECONDS + stop_grace_seconds());
    }) x @handled;
    my $step = fork // refuse("fork: $!");
    if (!$step) {
        exec $program, 'run', $id or refuse("$program: $!");
    }
    waitpid $step, 0;
    return end_step($number, $signalled // exit_code_of($?));
}

# Returns what the launcher of ssctl exports, and so the tasks of every other step inherit. Asking the launcher would take
# longer than the rest of this start.
sub launcher_variables {
    my ($ssctl) = @_;
    my ($launcher) = grep { -f && -x } $ssctl =~ m{/} ? $ssctl : map { "$_/$ssctl" } split /:/, $ENV{PATH} // '';
    return $launcher ? (SURESTATE_HOME => realpath($launcher) =~ s{(?:/[^/]*){2}\z}{}r) : ();
}

# Returns whether the task finds SLURM_STEP_ID, on which Open MPI 4 aborts without a launcher. Returns nothing if the command
# may use MPI, because ssctl then decides.
sub has_step_id {
    my (@command) = @_;
    my @texts = Step::CommandFiles::texts(@command);
    return 0 if !Step::SlurmMode::sets_step_id_unasked() && !grep { /SLURM_STEP_ID/ } @texts;
    return grep({ /\0libmpi|mpi4py/ } @texts) ? () : 1;
}

# Returns whether anything besides the command line calls for ssctl.
sub environment_needs_ssctl {
    # The task is not in the foreground process group, so ssctl must read a terminal for it.
    return 1 if -t STDIN;
    # PERL_UNICODE makes Perl decode the arguments.
    return 1 if ${^UNICODE};
    return 1 if grep { /$OPTION_VARIABLES/ } keys %ENV;
    return scalar grep { !defined } @ENV{qw(SURESTATE_HOSTFILE SURESTATE_NODE SLURMD_NODENAME SLURM_JOB_ID)};
}

sub await_cpus {
    my ($slots, $cpus, $wanted) = @_;
    my $polls = 0;
    do {
        warn SLOT_WAIT_MESSAGE . "\n" if $polls++ == SLOT_SILENT_POLLS;
        pause(SLOT_POLL_MILLIS / 1000);
    } until take_cpus($slots, $cpus, $wanted);
    return;
}

# Exits with the step, or returns without any effect if it needs ssctl.
sub run_if_simple {
    my ($ssctl, @arguments) = @_;
    return if environment_needs_ssctl();
    my ($options, @command) = parse_options(@arguments) or return;
    my $state = state_directory();
    my ($nodes, $cpus, $wanted) = place_task($options, $state) or return;
    my ($has_step_id) = has_step_id(@command) or return;
    sysopen my $slots, "$state/" . SLOTS_FILE, O_RDWR | O_CREAT or return;
    my $overlaps = $options->{overlap} || defined $ENV{SURESTATE_STEP} || ($ENV{SLURM_OVERLAP} // '') eq '1';
    my $placed = $overlaps || take_cpus($slots, $cpus, $wanted);
    # Another node may have free CPUs.
    return if !$placed && $nodes > 1;
    warn "srun: warning: no counterpart in Surestate, ignored: --cpu-bind\n" if defined $options->{'cpu-bind'};
    await_cpus($slots, $cpus, $wanted) if !$placed;
    my ($number, $id) = claim_step($slots);
    log_step(start => $number, 1, $wanted, 1, 0, $ENV{SURESTATE_NODE}, ($options->{'job-name'} // $command[0] =~ s{.*/}{}sr) =~ tr/\n/?/r);
    my @fields = ((map { "word $_" } @command), $options->{unbuffered} ? 'unbuffered 1' : (), variable_fields($options, $number, $has_step_id),
        'rank 0', output_fields($options, $number));
    my $plan = step_directory($id) . '/' . PLAN_FILE;
    write_file($plan, encode_fields(@fields)) or refuse("$plan: $!");
    local %ENV = (%ENV, launcher_variables($ssctl));
    exit run_step($number, $id);
}

1;
