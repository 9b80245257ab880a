# Keeps the container that was started for a step in use, and moves the step's ranks into it. Methods die with a message
# on failure.
package Step::Container::Entry;
use strict;
use warnings;
use Fcntl qw(F_SETFD O_RDONLY);
use Step::Container;
use Step::Container::Confine;
use Step::Container::Helper;
use Step::Container::Save;
use Step::Container::Setup;
use Step::Job qw(report state_directory);
use Step::Process qw(exit_code_of);
use Syscalls;

my $OF_PLUGINS = $ENV{SURESTATE_PLUGIN_VARIABLES} // '';
# An image cannot replace these.
my $RESERVED = qr/\A(?:SLURMD?_|SURESTATE_|CUDA_MPS_|PMI_(?:FD|RANK|SIZE)\z|(?:PMIX_NAMESPACE|$OF_PLUGINS)\z)|_VISIBLE_DEVICES\z/;
# The profile and the entry point see only these of the step's variables, beside those that --container-env names.
my $FOR_SETUP = qr/$RESERVED|\A(?:HOME|USER|LOGNAME|TERM)\z/;
# These make mpirun start daemons with a program that is not in the image.
my $HOST_LAUNCHER = qr/\A(?:(?:OMPI|PRTE)_MCA_(?:plm(?:_[rs]sh_agent)?|[op]rte_default_hostfile)|HYDRA_(?:LAUNCHER(?:_EXEC)?|HOST_FILE|ENV))\z/;

# The container runs until leave is called, or until this process ends.
sub new {
    my ($class, $directory, $plan) = @_;
    my $lock = Step::Container::lock_all();
    my $container = Step::Container->of_step($directory->id);
    my $use = $container->begin_step;
    my $holder = $container->config->{pid}[0];
    my @namespaces = map { open_path("/proc/$holder/ns/$_", O_RDONLY) } $> ? 'user' : (), qw(cgroup mnt);
    return bless { container => $container, use => $use, namespaces => \@namespaces, plan => $plan,
        helper => Step::Container::Helper->new($directory), set_up => {} }, $class;
}

sub config {
    my ($self) = @_;
    return $self->{container}->config;
}

sub image {
    my ($self) = @_;
    return $self->config->{image}[0];
}

# Returns in the process that is to become the step's only rank. If the container is to be saved, its parent waits for it.
sub hold_across_exec {
    my ($self) = @_;
    if (!$self->{plan}{'container-save'}) {
        fcntl $self->{use}, F_SETFD, 0;
        return;
    }
    my $rank = fork // die "fork: $!\n";
    return if !$rank;
    $SIG{$_} = 'IGNORE' for qw(INT QUIT TSTP TTOU);
    waitpid $rank, 0;
    my $code = exit_code_of($?);
    exit($self->leave ? $code : $code || 1);
}

# Returns false if the container was to be saved, and is not.
sub leave {
    my ($self) = @_;
    my $is_saved = !grep { !$self->save($_) } @{ $self->{plan}{'container-save'} // [] };
    delete $self->{namespaces};
    $self->{container}->remove_step;
    return $is_saved;
}

sub save {
    my ($self, $path) = @_;
    return 1 if eval {
        die "the step was stopped\n" if $self->{helper}->is_stopped;
        die "no task has started\n" if $self->{failure};
        Step::Container::Save::save($self->{container}, $self->{helper}, $path);
        1;
    };
    report(error => "the container was not saved to $path: " . $@ =~ s/\n\z//r);
    return 0;
}

sub entry_point {
    my ($self, $shell) = @_;
    return $self->config->{rc} ? ($shell, '/etc/rc') : @{ $self->config->{entrypoint} // [] };
}

# Runs the image's profile, and on request its entry point, and keeps their variables for the ranks. %step has the step's.
sub set_up {
    my ($self, %step) = @_;
    my ($plan, $shell) = ($self->{plan}, $self->config->{shell}[0]);
    my %kept = map { $_ => 1 } @{ $plan->{'container-env'} // [] };
    my %given = map { $_ => $step{$_} } grep { $kept{$_} || /$FOR_SETUP/ } keys %step;
    if ($shell && $self->config->{profile} && !$plan->{confined}) {
        eval { $self->run_once(\%given, Step::Container::Setup::through_profile($shell)); 1 } or $self->{helper}->is_stopped
            or report(warning => '/etc/profile of image ' . $self->image . ' ' . $@ =~ s/\n\z//r);
    }
    $self->{is_past_entry_point} = $shell && $plan->{'container-entrypoint-once'};
    return if !$self->{is_past_entry_point} || !$self->entry_point($shell);
    eval { $self->run_once(\%given, $self->entry_point($shell)); 1 } or $self->{failure} = 'the entry point of image ' . $self->image . " $@";
    print {*STDERR} $self->{helper}->output if $self->{failure} || $plan->{'container-entrypoint-log'};
    return;
}

sub run_once {
    my ($self, $given, @through) = @_;
    local %ENV = %{$given};
    $self->set_image_variables;
    my %before = %ENV;
    my %changed = Step::Container::Setup::changed_variables($self->{helper}, sub {
        $self->join_namespaces;
        $self->set_usable_directories;
        chdir $self->config->{directory}[0];
    }, \%before, $self->config->{shell}[0], @through);
    $changed{PATH} &&= Step::Container::Setup::merged_path($before{PATH}, $changed{PATH}) if !$self->{is_past_entry_point};
    $self->{directory} = $changed{PWD} if $self->{is_past_entry_point};
    delete @changed{qw(PWD HOME)};
    @{ $self->{set_up} }{ keys %changed } = values %changed;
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
sub set_image_variables {
    my ($self) = @_;
    my $plan = $self->{plan};
    my %kept = map { $_ => $ENV{$_} } grep { defined $ENV{$_} } @{ $plan->{'container-env'} // [] };
    my $assign = sub {
        my ($name, $value) = @_;
        $ENV{$name} = $value if !defined $kept{$name} && ($name !~ $RESERVED || !defined $ENV{$name});
    };
    delete @ENV{ grep { /$HOST_LAUNCHER/ } keys %ENV };
    delete @ENV{qw(LANG LANGUAGE LC_ALL)} if !$plan->{'own-job'};
    @ENV{qw(PATH OMPI_MCA_plm PRTE_MCA_plm)} = (Step::Container::SYSTEM_PATH, '^slurm', '^slurm');
    @ENV{ keys %kept } = values %kept;
    $assign->(split /=/, $_, 2) for @{ $self->config->{variable} // [] };
    $assign->($_, $self->{set_up}{$_}) for keys %{ $self->{set_up} };
    for (@{ $self->config->{'driver-variable'} // [] }) {
        my ($name, $value) = split /=/, $_, 2;
        my $adds = $name eq 'LD_LIBRARY_PATH' && length $ENV{$name};
        $ENV{$name} = $adds ? "$ENV{$name}:$value" : $value if !$adds || index(":$ENV{$name}:", ":$value:") < 0;
    }
    $self->{keeps_home} = defined $kept{HOME};
    return;
}

sub set_usable_directories {
    my ($self) = @_;
    $ENV{HOME} = parent_of(state_directory()) if !$self->{keeps_home} && !is_usable($ENV{HOME});
    delete $ENV{TMPDIR} if !is_usable($ENV{TMPDIR});
    return;
}

sub join_namespaces {
    my ($self) = @_;
    my ($confined, $own_account) = ($self->{plan}{confined}, $>);
    enter_namespace($_) for @{ $self->{namespaces} };
    # Ascend's driver numbers a container's chips from 0, except for a process with all capabilities.
    if (my @chips = sort { $a <=> $b } @{ $self->config->{chip} // [] }) {
        my %number = map { $chips[$_] => $_ } 0 .. $#chips;
        $ENV{ASCEND_RT_VISIBLE_DEVICES} = join ',', map { $number{$_} // () } split /,/, $ENV{ASCEND_VISIBLE_DEVICES} // '';
        call(prctl => PR_CAPBSET_DROP, CAP_WAKE_ALARM, 0, 0, 0);
    }
    Step::Container::Confine::fake_id_changes() if $own_account && (!$confined || $self->config->{'remap-root'});
    Step::Container::Confine::apply() if $confined;
    return;
}

# Moves this process into the container, with its variables and directory. Returns the words that run a command there.
sub enter {
    my ($self, $plan, @words) = @_;
    die $self->{failure} if $self->{failure};
    # A stop of the job during the set-up has not reached this process.
    die "the step was stopped\n" if $self->{helper}->is_stopped;
    my $config = $self->config;
    $self->join_namespaces;
    $self->set_image_variables;
    $self->set_usable_directories;
    $self->set_rank_variables($plan);
    my $directory = $plan->{'container-workdir'}[0] // $self->{directory} // $config->{directory}[0];
    chdir $directory or die "working directory $directory: $! in image $config->{image}[0]\n";
    $ENV{PWD} = $directory;
    return @words if !$plan->{'container-entrypoint'} || $self->{is_past_entry_point} || !@words;
    # The script /etc/rc changes to the image's directory.
    return $self->entry_point('sh'), $config->{rc} && $plan->{'container-workdir'} ? ('sh', '-c', 'cd "$0" && exec "$@"', $directory) : (), @words;
}

1;
