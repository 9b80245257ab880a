# This is the main process of each task of an sbatch job, which has one task per node. The first runs the script; the others
# hold their nodes for srun until they are stopped.
#
# The keys are tasks (of the whole job), unset (variables), ssctl (used if PATH has none), signal ([B:]NAME), requeue (0 or
# 1), limits (see Step::Limits), input (a file name pattern), stream (1 if the input comes through the mode feed), and
# component (of a heterogeneous job, whose script runs in component 0).
package Step::Batch;
use strict;
use warnings;
use Config;
use File::Path qw(remove_tree);
use Step::Files qw(encode_fields write_file);
use Step::Gpus qw(number_gpus);
use Step::Job qw(PIDS_FILE TERMINAL_FILE decode_variables expand_file_name scripts_directory state_directory);
use Step::Limits qw(set_limits);
use Step::Process qw(POLL_SECONDS exit_code_of pause signal_of);
use Step::Protocol qw(ALLOCATION_FILE HOST_FILE INTERACTIVE_PROGRAM NOT_FOUND OLDER_COPY_SUFFIX RANK_SIGNAL_BASE SCRIPT_INPUT_ID
    SRUN_JOB_VARIABLE STEP_DIRECTORY_PREFIX STEP_OUTPUT_SUFFIX STEP_PROGRAM VARIABLES_FILE WATCH_VARIABLE);
use Step::SlurmMode ();
use Step::SlurmText ();
use Step::Tree qw(listed_in);

my ($scripts, $state) = (scripts_directory(), state_directory());
my %option;
my %started_with = %ENV;

sub lines {
    my ($path) = @_;
    open my $file, '<', $path or return;
    chomp(my @lines = <$file>);
    return @lines;
}

# Returns the path of the file.
sub store {
    my ($name, @content) = @_;
    write_file("$state/$name", @content) or die "sbatch: $state/$name: $!\n";
    return "$state/$name";
}

sub executable {
    my (@paths) = @_;
    return (grep { -f && -x } @paths)[0];
}

sub on_path {
    my ($program) = @_;
    return map { "$_/$program" } split /:/, $ENV{PATH};
}

# Returns the processes that srun started on this node, except on a terminal.
sub ranks {
    opendir my $directory, $state or return;
    my @steps = grep { index($_, STEP_DIRECTORY_PREFIX) == 0 && !-e join('/', $state, $_, TERMINAL_FILE) } readdir $directory;
    return map { listed_in("$state/$_/" . PIDS_FILE) } @steps;
}

# Gives these pairs of a host and its slots to a plain mpirun.
sub write_host_files {
    my ($name, @hosts) = @_;
    $ENV{OMPI_MCA_orte_default_hostfile} = $ENV{PRTE_MCA_prte_default_hostfile} = store($name, map { "$_->[0] slots=$_->[1]\n" } @hosts);
    $ENV{HYDRA_HOST_FILE} = store("$name.hydra", map { "$_->[0]:$_->[1]\n" } @hosts);
    return;
}

# Each Slurm task is one slot, in block distribution.
sub describe_allocation {
    my @nodes = map { (split)[0] } lines($ENV{SURESTATE_HOSTFILE});
    write_host_files(HOST_FILE, map { [ $nodes[$_], int($option{tasks} / @nodes) + ($_ < $option{tasks} % @nodes) ] } 0 .. $#nodes);
    # srun must know the allocation even if the script changes these variables.
    store(ALLOCATION_FILE, map { ($ENV{$_} // '') . "\n" } qw(SLURM_JOB_NODELIST SLURM_JOB_CPUS_PER_NODE SLURM_GPUS_ON_NODE SURESTATE_GPUS_PER_NODE));
    return;
}

# The agent's variables and host files describe the whole job. Slurm's describe the first component, and others each one.
sub describe_components {
    open my $answer, '-|', $ENV{SSCTL}, qw(slurm srun --surestate-components) or die "sbatch: $ENV{SSCTL}: $!\n";
    chomp(my @lines = <$answer>);
    close $answer or exit 1;
    my @hosts = map { /\Ahost (\S+) (\d+)\z/ ? [ $1, $2 ] : () } @lines;
    /\Avariable (\w+)=(.*)/ and $ENV{$1} = $2 for @lines;
    write_host_files('first', @hosts);
    return;
}

sub prepare_environment {
    my ($script) = @_;
    # The shell of srun's own job would drop them, so its step decodes them. So does the command of an interactive job.
    decode_variables() if !$ENV{ +SRUN_JOB_VARIABLE } && $script ne "#!/bin/sh\nexec " . INTERACTIVE_PROGRAM . " hold\n";
    delete $ENV{SLURM_RESTART_COUNT} if Step::SlurmMode::unsets_first_restart_count() && !$ENV{SLURM_RESTART_COUNT};
    number_gpus();
    # These are resolved now, because the script may load modules that change PATH and JAVA_HOME.
    $ENV{SSCTL} = executable($ENV{SSCTL} // (), on_path('ssctl'), $option{ssctl} // ()) // 'ssctl';
    $ENV{SURESTATE_JAVA} = executable($ENV{JAVA_HOME} ? "$ENV{JAVA_HOME}/bin/java" : (), on_path('java')) // '';
    @ENV{qw(SLURM_JOB_UID SLURM_JOB_GID SLURM_JOB_USER)} = ($<, $( + 0, $ENV{USER} // $<);
    $ENV{PATH} = "$scripts/slurm:$ENV{PATH}";
    return;
}

# Lets srun --jobid restore the job's variables. The others are in the task's environment, and may be secrets.
sub record_variables {
    my @changed = grep { /\ASLURM/ || ($started_with{$_} // '') ne $ENV{$_} } sort keys %ENV;
    my @unset = grep { !exists $ENV{$_} } sort keys %started_with;
    my $file = store(VARIABLES_FILE . '.part', encode_fields((map { "unset $_" } @unset), map { "variable $_=$ENV{$_}" } @changed));
    rename $file, $file =~ s/[.]part\z//r;
    return;
}

sub script_command {
    my ($text, @arguments) = @_;
    my $script = store('slurm_script', $text);
    chmod 0700, $script;
    my ($interpreter, $flags) = $text =~ /\A#![ \t]*(\S+)[ \t]*(.*?)[ \t]*$/m;
    my @command = ($interpreter, length $flags ? $flags : ());
    # The profile of a login shell resets PATH.
    push @command, '-c', 'PATH=$SURESTATE_SCRIPTS/slurm:$PATH:$SURESTATE_SCRIPTS; . "$0"'
        if "@command" =~ m{[/ ](?:ba|da|k|z)?sh (?:--login|-[a-z]*l[a-z]*)$};
    return (@command, $script, @arguments);
}

sub open_input {
    if ($option{stream}) {
        open STDIN, '-|', "$scripts/" . STEP_PROGRAM, 'pump', SCRIPT_INPUT_ID or die "srun: standard input: $!\n";
    } elsif (defined $option{input}) {
        my $file = expand_file_name($option{input});
        open STDIN, '<', $file or do { warn "sbatch: --input: $file: $!\n"; exit 1 };
    }
    return;
}

# Delivers the warning of the time limit, which arrives as SIGUSR1 or SIGUSR2.
sub forward_warning {
    my (@script) = @_;
    my ($to_script, $signal) = ($option{signal} // '') =~ /^(B:)?(\w+)$/ or return;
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

sub report_stop {
    warn $_ for Step::SlurmText::take_stop_line();
    return;
}

# Returns the script's wait status.
sub run_script {
    my (@words) = @_;
    prepare_environment($words[0]);
    describe_components() if defined $option{component};
    record_variables();
    my @command = script_command(@words);
    my $script = fork // die "sbatch: fork: $!\n";
    if (!$script) {
        open_input();
        $ENV{SLURM_TASK_PID} = $$;
        umask oct delete $ENV{SLURM_UMASK} if ($ENV{SLURM_UMASK} // '') =~ /\A[0-7]{1,4}\z/;
        set_limits($option{limits});
        no warnings 'exec';
        exec { $command[0] } @command;
        warn "sbatch: $command[0]: $!\n";
        exit NOT_FOUND;
    }
    # A stop signals every process of the task; the script decides when it ends.
    $SIG{TERM} = Step::SlurmMode::reports_stop() ? \&report_stop : 'IGNORE';
    forward_warning($script);
    waitpid $script, 0;
    return $?;
}

sub main {
    my (undef, @words) = @_;
    while ((my $word = shift(@words) // '--') ne '--') {
        my ($key, $value) = split /=/, $word, 2;
        $option{$key} = $value;
    }
    if (!($option{requeue} // 1) && $ENV{SURESTATE_ATTEMPT} > 1) {
        warn "sbatch: the job was interrupted, and --no-requeue forbids another run\n";
        return 1;
    }
    forward_signals();
    mkdir $state, 0700;
    describe_allocation();
    delete @ENV{ split /,/, $option{unset} // '' };
    $ENV{SURESTATE_SCRIPTS} = $scripts;
    my $status = $ENV{SURESTATE_INDEX} || $option{component} ? hold_node() : run_script(@words);
    remove_tree($state, { error => \my $ignored });
    unlink map { ($_, $_ . OLDER_COPY_SUFFIX) } map { $_ . STEP_OUTPUT_SUFFIX } $ENV{ +WATCH_VARIABLE } // ();
    if (my $signal = signal_of($status)) {
        $SIG{$_} = 'DEFAULT' for qw(TERM USR1 USR2);
        kill $signal, $$;
    }
    return exit_code_of($status);
}

1;
