# Holds the plan of a step on this node, and turns a process into one of its ranks.
package Step::Launcher;
use strict;
use warnings;
use Fcntl qw(F_SETFD);
use Step::Files qw(by_kind fields_in);
use Step::Gpus qw(number_gpus);
use Step::Job qw(restore_environment fail scripts_directory task_directory);
use Step::Limits qw(set_limits);
use Step::Process qw(exec_failure exec_failure_code reset_signals);
use Step::Protocol qw(INPUT_FILE PLAN_FILE STEP_FIELDS_FILE);
use Syscalls qw(parent_of);

my ($OF_PLUGINS, $BOUND) = map { $ENV{$_} // '' } qw(SURESTATE_PLUGIN_VARIABLES SURESTATE_BOUND_VARIABLES);
my $DEVICES = qr/^(?:(?:CUDA|NVIDIA|ROCR|ASCEND|ASCEND_RT)_VISIBLE_DEVICES|$BOUND)$/;
# These variables describe this node's task, so the values from srun's node would be wrong.
my $OWN = qr/$DEVICES|^(?:$OF_PLUGINS)$|^(?:SURESTATE_(?!JAVA$)|CUDA_MPS_|SLURMD_NODENAME$|SLURM_(?:[CG]PUS_ON_NODE|JOB_GPUS|TOPOLOGY_ADDR\w*)$)/;

# Reads the plan and deletes it, since it holds the job's variables. The agent adds the fields that all steps of a task have.
sub new {
    my ($class, $directory) = @_;
    my @parts = ([ fields_in(task_directory() . '/' . STEP_FIELDS_FILE) ]);
    for my $field (split /\0/, $directory->load(PLAN_FILE)) {
        push @parts, [] if $field =~ /\Arank /;
        push @{ $parts[-1] }, $field;
    }
    unlink $directory->path(PLAN_FILE);
    my ($plan, @ranks) = map { by_kind(@{$_}) } @parts;
    return bless { directory => $directory, plan => $plan, ranks => \@ranks }, $class;
}

# Returns the fields that apply to all ranks, by kind.
sub plan {
    my ($self) = @_;
    return $self->{plan};
}

# Returns the fields of each rank, by kind.
sub ranks {
    my ($self) = @_;
    return @{ $self->{ranks} };
}

sub enter_directory {
    my ($self) = @_;
    umask oct for @{ $self->{plan}{umask} // [] };
    for my $folder (@{ $self->{plan}{folder} // [] }) {
        chdir $folder or warn "srun: $ENV{SURESTATE_NODE}: $folder: $!; using the task's directory\n";
    }
    return;
}

sub variables_of {
    my (@parts) = @_;
    return map { split /=/, $_, 2 } map { @{ $_->{variable} // [] } } @parts;
}

# A process under an Exec has the GPUs' UUIDs, whereas a child of srun has the numbers that the script got.
sub renumber_gpus {
    my ($self) = @_;
    my %given = variables_of($self->{plan});
    local @ENV{qw(PATH CUDA_DEVICE_ORDER)} = ($given{PATH} // $ENV{PATH}, $given{CUDA_DEVICE_ORDER} // 'PCI_BUS_ID');
    my $before = $ENV{CUDA_VISIBLE_DEVICES} // return;
    number_gpus();
    $self->{renumbered} = $ENV{CUDA_VISIBLE_DEVICES} ne $before;
    return;
}

# Returns the step's container, if it has one, and keeps that running.
sub join_container {
    my ($self) = @_;
    return if !$self->{plan}{container};
    require Step::Container::Entry;
    my $container = eval { Step::Container::Entry->new($self->{directory}, $self->{plan}) } // fail($@ =~ s/\n\z//r);
    $container->set_up(do { local %ENV = %ENV; $self->set_environment({}); %ENV });
    return $self->{container} = $container;
}

# Each node has its own copy of HCCL's rank table. In a step on fewer nodes, HCCL would wait for the others' ranks.
sub localize_rank_table {
    my ($given) = @_;
    my @names = grep { ($given->{$_} // '') =~ m{/\.surestate/hccl\.json\z} } keys %{$given};
    $given->{$_} = $ENV{SURESTATE_HOSTFILE} =~ s{[^/]*\z}{hccl.json}r for @names;
    delete @{$given}{@names} if @names && $given->{SLURM_STEP_NUM_NODES} < $ENV{SLURM_JOB_NUM_NODES};
    return;
}

sub set_environment {
    my ($self, $rank) = @_;
    my $scripts = scripts_directory();
    my %own = map { $_ => $ENV{$_} } grep { /$OWN/ } keys %ENV;
    my %given = variables_of($self->{plan}, $rank);
    delete @given{ grep { /$OWN/ } keys %given };
    localize_rank_table(\%given);
    $given{CUDA_DEVICE_ORDER} = 'PCI_BUS_ID' if $self->{renumbered};
    %ENV = (%given, %own, SURESTATE_SCRIPTS => $scripts, SURESTATE_STEP_KEY => $self->{directory}->id, SLURM_TASK_PID => $$);
    $ENV{SURESTATE_STEP} = $ENV{SURESTATE_STEP_KEY};
    $ENV{PATH} = "$scripts/slurm:$ENV{PATH}:$scripts:" . parent_of($scripts) if index($ENV{PATH} //= '/usr/bin:/bin', "$scripts/slurm") < 0;
    restore_environment();
    $ENV{SLURM_STEP_GPUS} = $ENV{SLURM_JOB_GPUS} if defined $ENV{SLURM_JOB_GPUS};
    for my $name ($rank->{gpu} ? grep { /$DEVICES|\ASLURM_STEP_GPUS\z/ } keys %ENV : ()) {
        $ENV{$name} = join ',', grep { defined } (split /,/, $ENV{$name})[ @{ $rank->{gpu} } ];
    }
    return;
}

# Moves this process into the step's container, if it has one, and returns the words to run there. No module can be
# loaded afterwards.
sub enter_container {
    my ($self, @words) = @_;
    return @words if !$self->{container};
    eval { @words = $self->{container}->enter($self->{plan}, @words); 1 } or fail($@ =~ s/\n\z//r);
    return @words;
}

# Gives the step's variables and container to a process that is no rank.
sub enter_as_helper {
    my ($self) = @_;
    $self->set_environment({});
    $self->enter_container;
    return;
}

sub open_input {
    my ($self, $rank, $pipe) = @_;
    if (my ($path) = @{ $rank->{input} // [] }) {
        open STDIN, '<', $path or fail("$path: $!");
    } elsif ($pipe) {
        open STDIN, '<&', $pipe;
    } elsif ($self->{directory}->has(INPUT_FILE)) {
        open STDIN, '<', $self->{directory}->path(INPUT_FILE);
    }
    return;
}

# Replaces this process by the rank's program. The supervisor may add a pipe with its streamed input (pipe), its PMI
# socket (pmi), and variables that override all others (variables).
sub exec_rank {
    my ($self, $rank, %extra) = @_;
    $self->set_environment($rank);
    $ENV{PMI_FD} = fileno $extra{pmi} if $extra{pmi} && fcntl $extra{pmi}, F_SETFD, 0;
    $self->open_input($rank, $extra{pipe});
    set_limits($self->{plan}{limits}[0]);
    reset_signals();
    for my $prolog (@{ $self->{plan}{'task-prolog'} // [] }) {
        require Step::Hooks;
        Step::Hooks::run_prolog($prolog);
    }
    my @words = $self->enter_container(@{ $rank->{word} // $self->{plan}{word} });
    @ENV{ keys %{$_} } = values %{$_} for $extra{variables} // ();
    delete $ENV{SLURM_STEP_ID} if $self->{plan}{'no-step-id'};
    for my $program (@{ $self->{plan}{'no-step-id-beside'} // [] }) {
        delete $ENV{SLURM_STEP_ID} if grep { -x "$_/$program" } $words[0] =~ m{(.*)/}, split /:/, $ENV{PATH};
    }
    no warnings 'exec';
    exec { $words[0] } @words;
    # Slurm's srun looks in the working directory after PATH.
    exec { "./$words[0]" } @words if $!{ENOENT} && $words[0] !~ m{/};
    my $container = $self->{container};
    fail('image ' . $container->image . ": damaged: cannot read $words[0]") if $container && $!{EIO};
    my $code = exec_failure_code();
    return fail(exec_failure($words[0]) . ($container ? ' in image ' . $container->image : ''), $code);
}

1;
