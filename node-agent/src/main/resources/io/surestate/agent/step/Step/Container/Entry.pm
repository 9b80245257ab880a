# Keeps the container that was started for a step in use, and moves the step's ranks into it. Methods die with a message
# on failure.
package Step::Container::Entry;
use strict;
use warnings;
use Fcntl qw(F_SETFD O_RDONLY);
use Step::Container;
use Step::Container::Confine;
use Step::Job qw(state_directory);
use Syscalls;

# An image cannot replace these.
my $RESERVED = qr/\A(?:SLURMD?_|SURESTATE_|CUDA_MPS_|PMI_(?:FD|RANK|SIZE)\z|PMIX_NAMESPACE\z)|_VISIBLE_DEVICES\z/;
# These make mpirun start daemons with a program that is not in the image.
my $HOST_LAUNCHER = qr/\A(?:(?:OMPI|PRTE)_MCA_(?:plm(?:_[rs]sh_agent)?|[op]rte_default_hostfile)|HYDRA_(?:LAUNCHER(?:_EXEC)?|HOST_FILE|ENV))\z/;

# The container runs until leave is called, or until this process ends.
sub new {
    my ($class, $directory) = @_;
    my $lock = Step::Container::lock_all();
    my $container = Step::Container->of_step($directory->id);
    my $use = $container->begin_step;
    my $holder = $container->config->{pid}[0];
    my @namespaces = map { open_path("/proc/$holder/ns/$_", O_RDONLY) } $> ? 'user' : (), qw(cgroup mnt);
    return bless { container => $container, use => $use, namespaces => \@namespaces }, $class;
}

sub config {
    my ($self) = @_;
    return $self->{container}->config;
}

sub image {
    my ($self) = @_;
    return $self->config->{image}[0];
}

sub hold_across_exec {
    my ($self) = @_;
    fcntl $self->{use}, F_SETFD, 0;
    return;
}

sub leave {
    my ($self) = @_;
    delete $self->{namespaces};
    $self->{container}->remove_step;
    return;
}

# With pyxis, images that have PyTorch get its variables. So does each task of an srun outside a job, as other tasks do.
sub set_rank_variables {
    my ($self, $plan) = @_;
    return if !defined $ENV{SLURM_PROCID} || !$plan->{'own-job'} && !defined $ENV{PYTORCH_VERSION};
    my %default = map { split /=/, $_, 2 } @{ $self->config->{default} // [] };
    my ($rank, $tasks, $nodes) = @ENV{qw(SLURM_PROCID SLURM_STEP_NUM_TASKS SLURM_STEP_NUM_NODES)};
    my %usual = (WORLD_SIZE => $tasks, MASTER_ADDR => $plan->{'first-host'}[0], MASTER_PORT => $default{MASTER_PORT});
    @ENV{qw(RANK LOCAL_RANK)} = ($rank, $ENV{SLURM_LOCALID});
    if ($plan->{'own-job'}) {
        my $local_tasks = 1 + $ENV{SLURM_GTIDS} =~ tr/,//;
        @ENV{qw(SURESTATE_INDEX JOB_COMPLETION_INDEX SURESTATE_COUNT)} = ($rank, $rank, $tasks);
        %usual = (%default, %usual, LOCAL_WORLD_SIZE => $local_tasks, GROUP_WORLD_SIZE => $nodes, SLURM_CPUS_PER_TASK => 1,
            (map { $_ => $ENV{SLURM_NODEID} } qw(NODE_RANK GROUP_RANK)), $tasks % $nodes ? () : (SLURM_NTASKS_PER_NODE => $local_tasks));
    } elsif ($tasks > $nodes) {
        $usual{OMP_NUM_THREADS} = 1;
    }
    $ENV{$_} //= $usual{$_} for grep { defined $usual{$_} } keys %usual;
    return;
}

sub is_usable {
    my ($directory) = @_;
    return defined $directory && -d $directory && -w _;
}

# The image's variables replace the step's, except those that --container-env names.
sub set_environment {
    my ($self, $plan) = @_;
    my %kept = map { $_ => $ENV{$_} } grep { defined $ENV{$_} } @{ $plan->{'container-env'} // [] };
    delete @ENV{ grep { /$HOST_LAUNCHER/ } keys %ENV };
    delete @ENV{qw(LANG LANGUAGE LC_ALL)} if !$plan->{'own-job'};
    @ENV{qw(PATH OMPI_MCA_plm PRTE_MCA_plm)} = (Step::Container::SYSTEM_PATH, '^slurm', '^slurm');
    for (@{ $self->config->{variable} // [] }) {
        my ($name, $value) = split /=/, $_, 2;
        $ENV{$name} = $value if $name !~ $RESERVED || !defined $ENV{$name};
    }
    @ENV{ keys %kept } = values %kept;
    for (@{ $self->config->{'driver-variable'} // [] }) {
        my ($name, $value) = split /=/, $_, 2;
        $ENV{$name} = $name eq 'LD_LIBRARY_PATH' && length $ENV{$name} ? "$ENV{$name}:$value" : $value;
    }
    $ENV{HOME} = parent_of(state_directory()) if !defined $kept{HOME} && !is_usable($ENV{HOME});
    delete $ENV{TMPDIR} if !is_usable($ENV{TMPDIR});
    $self->set_rank_variables($plan);
    return;
}

# Moves this process into the container, with its variables and directory. Returns the words that run a command there.
sub enter {
    my ($self, $plan, @words) = @_;
    my ($config, $own_account) = ($self->config, $>);
    enter_namespace($_) for @{ $self->{namespaces} };
    Step::Container::Confine::fake_id_changes() if $config->{'remap-root'} && $own_account;
    Step::Container::Confine::apply() if $plan->{confined};
    $self->set_environment($plan);
    my $directory = $plan->{'container-workdir'}[0] // $config->{directory}[0];
    chdir $directory or die "working directory $directory: $! in image $config->{image}[0]\n";
    $ENV{PWD} = $directory;
    return @words if !$plan->{'container-entrypoint'} || !@words;
    return @{ $config->{entrypoint} // [] }, @words if !$config->{rc};
    # That script changes to the image's directory.
    return 'sh', '/etc/rc', $plan->{'container-workdir'} ? ('sh', '-c', 'cd "$0" && exec "$@"', $directory) : (), @words;
}

1;
