# This is the main process of each task of an sbatch job, which has one task per node. The first runs the script; the others
# hold their nodes for srun until they are stopped.
# The Java class BatchPlan describes its plan.
package Step::Batch;
use strict;
use warnings;
use Config;
use File::Path qw(remove_tree);
use Step::Files qw(by_kind fields_in write_file);
use Step::Gpus qw(number_gpus);
use Step::Job qw(PIDS_FILE TERMINAL_FILE adopt_variables restore_environment local_time publish scripts_directory state_directory task_directory);
use Step::Limits qw(set_limits);
use Step::Process qw(POLL_SECONDS executable exit_code_of on_path pause signal_of);
use Step::Protocol qw(ALLOCATION_FILE BATCH_PLAN_FILE HOST_FILE NOT_FOUND OLDER_COPY_SUFFIX RANK_SIGNAL_BASE SCRIPT_INPUT_ID
    STEP_DIRECTORY_PREFIX STEP_OUTPUT_SUFFIX STEP_PROGRAM VARIABLES_FILE WATCH_VARIABLE);
use Step::Tree qw(listed_in);

my ($scripts, $state) = (scripts_directory(), state_directory());
my $plan;
my %started_with = %ENV;

# Returns the path of the file.
sub store {
    my ($name, @content) = @_;
    write_file("$state/$name", @content) or die "sbatch: $state/$name: $!\n";
    return "$state/$name";
}

# Returns the processes that srun started on this node, except on a terminal.
sub ranks {
    opendir my $directory, $state or return;
    my @steps = grep { index($_, STEP_DIRECTORY_PREFIX) == 0 && !-e join('/', $state, $_, TERMINAL_FILE) } readdir $directory;
    return map { listed_in("$state/$_/" . PIDS_FILE) } @steps;
}

# Follows fields that describe the allocation. A plain mpirun gets each "host NAME SLOTS", in a file of this name.
sub describe_allocation {
    my ($name, $fields) = @_;
    my @hosts = map { "$_\n" } @{ $fields->{host} };
    $ENV{OMPI_MCA_orte_default_hostfile} = $ENV{PRTE_MCA_prte_default_hostfile} = store($name, map { s/ / slots=/r } @hosts);
    $ENV{HYDRA_HOST_FILE} = store("$name.hydra", map { s/ /:/r } @hosts);
    return adopt_variables($fields);
}

# The agent's variables and host files describe the whole job. Slurm's describe the first component, and others each one.
sub describe_components {
    open my $answer, '-|', $ENV{SSCTL}, qw(slurm srun --surestate-components) or die "sbatch: $ENV{SSCTL}: $!\n";
    chomp(my @lines = <$answer>);
    close $answer or exit 1;
    return describe_allocation('first', by_kind(@lines));
}

sub prepare_environment {
    restore_environment() if $plan->{decode};
    number_gpus();
    # These are resolved now, because the script may load modules that change PATH and JAVA_HOME.
    $ENV{SSCTL} = executable($ENV{SSCTL} // (), on_path('ssctl'), @{ $plan->{ssctl} // [] }) // 'ssctl';
    $ENV{SURESTATE_JAVA} = executable($ENV{JAVA_HOME} ? "$ENV{JAVA_HOME}/bin/java" : (), on_path('java')) // '';
    @ENV{qw(SLURM_JOB_UID SLURM_JOB_GID SLURM_JOB_USER)} = ($<, $( + 0, $ENV{USER} // $<);
    $ENV{PATH} = "$scripts/slurm:$ENV{PATH}";
    return;
}

# Lets srun --jobid restore the job's variables. The others are in the task's environment, and may be secrets.
sub record_variables {
    my @changed = grep { /\ASLURM/ || ($started_with{$_} // '') ne $ENV{$_} } sort keys %ENV;
    my @unset = grep { !exists $ENV{$_} } sort keys %started_with;
    return publish(VARIABLES_FILE, (map { "unset $_" } @unset), map { "variable $_=$ENV{$_}" } @changed);
}

sub open_input {
    if ($plan->{stream}) {
        open STDIN, '-|', "$scripts/" . STEP_PROGRAM, 'pump', SCRIPT_INPUT_ID or die "srun: standard input: $!\n";
    } elsif (my ($file) = @{ $plan->{input} // [] }) {
        open STDIN, '<', $file or do { warn "sbatch: --input: $file: $!\n"; exit 1 };
    }
    return;
}

# Delivers the warning of the time limit, which arrives as SIGUSR1 or SIGUSR2.
sub forward_warning {
    my (@script) = @_;
    my ($to_script, $signal) = ($plan->{signal}[0] // '') =~ /^(B:)?(\w+)$/ or return;
    $SIG{USR1} = $SIG{USR2} = sub { kill $signal, $to_script ? @script : ranks() };
    return;
}

# The agent asks for signal N to the tasks of srun with the real-time signal RANK_SIGNAL_BASE + N.
sub forward_signals {
    my @names = split ' ', $Config{sig_name};
    for my $number (1 .. 31) {
        $SIG{ $names[ RANK_SIGNAL_BASE + $number ] } = sub { kill $number, ranks() };
    }
    return;
}

sub hold_node {
    my $stopped;
    $SIG{TERM} = sub { $stopped = 1 };
    forward_warning();
    record_variables();
    sleep 1 until $stopped;
    pause(POLL_SECONDS) while kill 0, ranks();
    return 0;
}

# Prints the line for the cause of the stop that the agent has marked, once.
sub report_stop {
    my %lines = map { split / /, $_, 2 } @{ $plan->{'stop-line'} // [] };
    my ($mark) = grep { unlink task_directory() . "/$_" } sort keys %lines or return;
    return warn $lines{$mark} =~ s/%T/local_time()/er, "\n";
}

# Returns the script's wait status.
sub run_script {
    prepare_environment();
    describe_components() if $plan->{component};
    record_variables();
    chmod 0700, store('slurm_script', @{ $plan->{script} });
    my @command = @{ $plan->{word} };
    my $script = fork // die "sbatch: fork: $!\n";
    if (!$script) {
        open_input();
        $ENV{SLURM_TASK_PID} = $$;
        umask oct delete $ENV{SLURM_UMASK} if ($ENV{SLURM_UMASK} // '') =~ /\A[0-7]{1,4}\z/;
        set_limits($plan->{limits}[0]);
        no warnings 'exec';
        exec { $command[0] } @command;
        warn "sbatch: $command[0]: $!\n";
        exit NOT_FOUND;
    }
    # A stop signals every process of the task; the script decides when it ends.
    $SIG{TERM} = \&report_stop;
    forward_warning($script);
    waitpid $script, 0;
    return $?;
}

sub main {
    my $file = task_directory() . '/' . BATCH_PLAN_FILE;
    $plan = by_kind(fields_in($file));
    if (my $refusal = unlink($file) ? $plan->{refusal}[0] : "$file: $!") {
        warn "sbatch: $refusal\n";
        return 1;
    }
    forward_signals();
    mkdir $state, 0700;
    describe_allocation(HOST_FILE, $plan);
    store(ALLOCATION_FILE, @{ $plan->{allocation} });
    $ENV{SURESTATE_SCRIPTS} = $scripts;
    my $status = $plan->{script} ? run_script() : hold_node();
    remove_tree($state, { error => \my $ignored });
    unlink map { ($_, $_ . OLDER_COPY_SUFFIX) } map { $_ . STEP_OUTPUT_SUFFIX } $ENV{ +WATCH_VARIABLE } // ();
    if (my $signal = signal_of($status)) {
        $SIG{$_} = 'DEFAULT' for qw(TERM USR1 USR2);
        kill $signal, $$;
    }
    return exit_code_of($status);
}

1;
