# Acts as srun for a simple step, which has one task and few options, without a JVM of its own. Every other step, and every error in a
# command line, is left to ssctl (io.surestate.slurm.step), with which this shares the files of slots and steps. LocalStepIT and
# TaskFarmIT compare the two.
package Step::LocalSrun;
use strict;
use warnings;
use Cwd qw(getcwd realpath);
use Step::CommandFiles ();
use Step::Files qw(encode_fields slurp write_file);
use Step::Job qw(expand_file_name log_step refuse state_directory step_directory step_id);
use Step::LocalTask;
use Step::Park ();
use Step::Process qw(pause);
use Step::Protocol qw(ALLOCATION_FILE HOST_FILE OUTER_STEP_VARIABLES PLAN_FILE SLOT_POLL_MILLIS STATE_DIRECTORY);
use Step::Queue ();
use Step::RunningStep ();
use Step::Slots ();
use Step::SlurmMode ();
use Step::SrunOptions ();

# The first srun of a queue looks for CPUs after this time, and then ever less often, up to SLOT_POLL_MILLIS.
use constant { FIRST_POLL_MILLIS => 10, POLL_GROWTH => 1.2 };

my $OPTION_VARIABLES = qr/\A(?:SRUN_(?!CPUS_PER_TASK\z)|PYXIS_
    |SLURM_(?:OPEN_MODE|LABELIO|WAIT|TASK_PROLOG|TASK_EPILOG|MPI_TYPE|HET_SIZE|UMASK|GPU_BIND|GPUS_PER_TASK|STD(?:IN|OUT|ERR)MODE|DEBUG
        |UNBUFFEREDIO|DISTRIBUTION|HOSTFILE|EXPORT_ENV|WORKING_DIR|REMOTE_CWD|TIMELIMIT|IMMEDIATE|DISABLE_STATUS|STEP_GRES|CPU_BIND
        |MEM_BIND|PROLOG|EPILOG|BCAST|OVERCOMMIT)\z)/x;

# Returns the names of the job's nodes, its CPUs on each, and the CPUs of the task; nothing unless the step is one task.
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
    return $one_task && $first eq $ENV{SURESTATE_NODE} && $wanted <= $cpus ? ([ map { s/ slots=.*//r } @hosts ], $cpus, $wanted) : ();
}

# The relay adds SLURM_STEP_NODELIST for another node.
sub variable_fields {
    my ($options, $number, $has_step_id, $node) = @_;
    my %variables = %ENV;
    delete @variables{ qw(SLURM_STEP_ID SLURM_STEP_NODELIST), split / /, OUTER_STEP_VARIABLES };
    my %slurm = (
        (map { $_ => 1 } qw(STEP_NUM_TASKS STEP_NUM_NODES STEP_TASKS_PER_NODE)),
        (map { $_ => 1 } $options->{'preserve-env'} ? () : qw(NTASKS NPROCS NNODES TASKS_PER_NODE)),
        (map { uc(tr/-/_/r) => $options->{$_} } grep { $options->{$_} } qw(cpus-per-task ntasks-per-node)),
        (map { $_ => $ENV{SLURMD_NODENAME} } qw(LAUNCH_NODE_IPADDR SRUN_COMM_HOST), $node ? () : 'STEP_NODELIST'),
        (map { $_ => $number } 'STEPID', $has_step_id ? 'STEP_ID' : ()),
        (Step::SlurmMode::sets_default_distribution() ? (DISTRIBUTION => 'cyclic') : ()),
        (map { $_ => 0 } qw(NODEID GTIDS PROCID LOCALID)),
    );
    $variables{"SLURM_$_"} = $slurm{$_} for keys %slurm;
    return map { "variable $_=$variables{$_}" } sort keys %variables;
}

# Also empties the files that exist, since the task appends to them.
sub output_fields {
    my ($options, $number, $host) = @_;
    my %patterns = (output => $options->{output}, error => $options->{error} // $options->{output});
    my @fields = $options->{label} ? 'label 0: ' : ();
    for my $stream (grep { defined $patterns{$_} } qw(output error)) {
        my $file = expand_file_name($patterns{$stream}, s => $number, J => "$ENV{SLURM_JOB_ID}.$number",
            a => $ENV{SLURM_ARRAY_TASK_ID} // '', u => $ENV{USER} // '', N => $host);
        if (-f $file && ($options->{'open-mode'} // '') ne 'append') {
            truncate $file, 0 or refuse("$file: $!");
        }
        push @fields, "$stream $file";
    }
    return @fields;
}

# A task on srun's node inherits these. The directory of the job's task exists on this node only.
sub inherited_fields {
    my $directory = getcwd();
    return (sprintf('umask %04o', umask), defined $directory && "$directory/" . STATE_DIRECTORY ne state_directory() ? "folder $directory" : ());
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
    return scalar grep { /$OPTION_VARIABLES/ } keys %ENV;
}

sub can_use_relay {
    require Step::RemoteTask;
    return !Step::Relay::has_failed() && Step::RemoteTask::has_whole_input();
}

# Ends srun as the Java class Immediate does.
sub give_up {
    warn "srun: error: Unable to create step for job $ENV{SLURM_JOB_ID}: Requested nodes are busy, or the job cannot start yet\n";
    my ($code) = grep { /\A[1-9][0-9]*\z/ && $_ < 256 } map { $ENV{"SLURM_EXIT_$_"} // '' } qw(IMMEDIATE ERROR);
    exit($code // 1);
}

# Returns the node on which an attempt has taken the CPUs. srun is then still the first of its queue.
sub await_cpus {
    my ($options, $attempt) = @_;
    my $limit = $options->{immediate};
    Step::Queue::await_turn(Step::SrunOptions::queue_name($options), $limit);
    my ($node, $millis) = ($attempt->(), FIRST_POLL_MILLIS);
    until (defined $node) {
        Step::Park::release_start_lock();
        give_up() if defined $limit && Step::Queue::seconds_waited() >= $limit;
        Step::Queue::announce();
        pause($millis / 1000);
        $millis = $millis * POLL_GROWTH < SLOT_POLL_MILLIS ? $millis * POLL_GROWTH : SLOT_POLL_MILLIS;
        $node = $attempt->();
    }
    return $node;
}

# Returns the index of the node whose CPUs it has taken, or undef if ssctl must wait for them.
sub take_node {
    my ($options, $slots, $nodes, @cpus) = @_;
    my $here = Step::Slots::take_cpus($slots, @cpus, 0);
    return $here if defined $here || $nodes > 1 && !can_use_relay();
    my $attempt = sub { Step::Slots::take_cpus($slots, @cpus, 0 .. $nodes - 1) };
    return $attempt->() // await_cpus($options, $attempt);
}

sub overlaps {
    my ($options) = @_;
    return $options->{overlap} || defined $ENV{SURESTATE_STEP} || ($ENV{SLURM_OVERLAP} // '') eq '1';
}

# Exits with the step, or returns without any effect if it needs ssctl.
sub run_one_task {
    my ($ssctl, $options, @command) = @_;
    my ($hosts, $cpus, $wanted) = place_task($options, state_directory()) or return;
    my ($has_step_id) = has_step_id(@command) or return;
    my $slots = Step::Slots::open_file() or return;
    my $node = overlaps($options) ? 0 : take_node($options, $slots, scalar @{$hosts}, $cpus, $wanted) // return;
    my $relay = $node && (Step::Relay::connection($ssctl) or return);
    my $number = Step::Slots::claim_step($slots);
    Step::Queue::leave();
    log_step(start => $number, 1, $wanted, 1, 0, $hosts->[$node], ($options->{'job-name'} // $command[0] =~ s{.*/}{}sr) =~ tr/\n/?/r);
    warn "srun: warning: no counterpart in Surestate, ignored: --cpu-bind\n" if defined $options->{'cpu-bind'};
    my $plan = encode_fields((map { "word $_" } @command), $options->{unbuffered} ? 'unbuffered 1' : (), $node ? inherited_fields() : (),
        variable_fields($options, $number, $has_step_id, $node), 'rank 0', output_fields($options, $number, $hosts->[$node]));
    my $id = step_id($number);
    my $file = step_directory($id) . '/' . PLAN_FILE;
    write_file($file, $node ? Step::RemoteTask::request($number, $node, $plan) : $plan) or refuse("$file: $!");
    local %ENV = (%ENV, launcher_variables($ssctl));
    exit Step::RunningStep::run($node ? Step::RemoteTask->new($id, $relay) : Step::LocalTask->new($id), $slots, $number);
}

# Exits with the step, or returns when it is time to leave it to ssctl.
sub run_if_simple {
    my ($ssctl, @arguments) = @_;
    # PERL_UNICODE makes Perl decode the arguments.
    return if ${^UNICODE} || grep { !defined } @ENV{qw(SURESTATE_HOSTFILE SURESTATE_NODE SLURMD_NODENAME SLURM_JOB_ID)};
    my ($options, @command) = Step::SrunOptions::parse(@arguments) or return;
    run_one_task($ssctl, $options, @command) if Step::SrunOptions::are_simple($options) && !environment_needs_ssctl();
    return if overlaps($options) || defined $ENV{SLURM_IMMEDIATE};
    require Step::Handover;
    return Step::Handover::await_turn($options);
}

1;
