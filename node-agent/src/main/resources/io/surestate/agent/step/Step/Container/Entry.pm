# Keeps the container that was started for a step in use, and moves the step's ranks into it. Methods die with a message
# on failure. The Java class ContainerStepFields has the rules for variables and confinement.
package Step::Container::Entry;
use strict;
use warnings;
use Fcntl qw(F_SETFD O_RDONLY);
use Linux qw(CAP_WAKE_ALARM PR_CAPBSET_DROP PR_SET_NO_NEW_PRIVS SECCOMP_FILTER_FLAG_SPEC_ALLOW SECCOMP_SET_MODE_FILTER);
use Step::Container;
use Step::Container::Helper;
use Step::Container::Save;
use Step::Container::Setup;
use Step::Files qw(slurp);
use Step::Job qw(report task_directory);
use Step::Process qw(exit_code_of);
use Syscalls qw(call enter_namespace open_path);

# The container runs until leave is called, or until this process ends.
sub new {
    my ($class, $directory, $plan) = @_;
    $plan->{'reserved-names'} or die "the agent's rules for containers are missing from the task's directory\n";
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
    my %given = map { $_ => $step{$_} } grep { $kept{$_} || /$plan->{'set-up-names'}[0]/ } keys %step;
    if ($shell && $self->config->{profile} && !$plan->{confined}) {
        eval { $self->run_once(\%given, $shell, '-c', '. /etc/profile; exec "$@"', $shell); 1 } or $self->{helper}->is_stopped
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

# A rule is "unset PATTERN", "set NAME VALUE" or "default NAME VALUE". A value of $KEY is taken from %known, if that has it.
sub follow_rules {
    my ($rules, %known) = @_;
    for my $rule (@{$rules}) {
        my ($action, $name, $value) = split / /, $rule;
        delete @ENV{ grep { /$name/ } keys %ENV } if $action eq 'unset';
        $value = $known{$value} if $value && $value =~ s/\A\$//;
        $ENV{$name} = $value if defined $value && ($action eq 'set' || !defined $ENV{$name});
    }
    return;
}

sub set_rank_variables {
    my ($self, $plan) = @_;
    return if !defined $ENV{SLURM_PROCID} || !$plan->{'own-job'} && !defined $ENV{PYTORCH_VERSION};
    my ($tasks, $nodes, $local_tasks) = (@ENV{qw(SLURM_STEP_NUM_TASKS SLURM_STEP_NUM_NODES)}, 1 + $ENV{SLURM_GTIDS} =~ tr/,//);
    return follow_rules($plan->{ $plan->{'own-job'} ? 'own-job-rank' : 'pytorch-rank' }, %ENV, first_host => $plan->{'first-host'}[0],
        local_tasks => $local_tasks, $tasks % $nodes ? () : (even_tasks => $local_tasks), $tasks > $nodes ? (shares_nodes => 1) : ());
}

# The image's variables replace the step's, except those that --container-env names.
sub set_image_variables {
    my ($self) = @_;
    my $plan = $self->{plan};
    my %kept = map { $_ => $ENV{$_} } grep { defined $ENV{$_} } @{ $plan->{'container-env'} // [] };
    my $assign = sub {
        my ($name, $value) = @_;
        $ENV{$name} = $value if !defined $kept{$name} && ($name !~ $plan->{'reserved-names'}[0] || !defined $ENV{$name});
    };
    follow_rules($plan->{ $plan->{'own-job'} ? 'own-job-base' : 'step-base' });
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
    my %usable = map { $_ => 1 } grep { defined $ENV{$_} && -d $ENV{$_} && -w _ } qw(HOME TMPDIR);
    $ENV{HOME} = task_directory() if !$self->{keeps_home} && !$usable{HOME};
    delete $ENV{TMPDIR} if !$usable{TMPDIR};
    return;
}

sub install_filter {
    my ($flags, $digits) = @_;
    my $program = pack 'H*', $digits;
    return call(seccomp => SECCOMP_SET_MODE_FILTER, $flags, pack 'S x6 P', length($program) / 8, $program);
}

sub join_namespaces {
    my ($self) = @_;
    my ($plan, $confined, $own_account) = ($self->{plan}, $self->{plan}{confined}, $>);
    enter_namespace($_) for @{ $self->{namespaces} };
    # Ascend's driver numbers a container's chips from 0, except for a process with all capabilities.
    if (my @chips = sort { $a <=> $b } @{ $self->config->{chip} // [] }) {
        my %number = map { $chips[$_] => $_ } 0 .. $#chips;
        $ENV{ASCEND_RT_VISIBLE_DEVICES} = join ',', map { $number{$_} // () } split /,/, $ENV{ASCEND_VISIBLE_DEVICES} // '';
        call(prctl => PR_CAPBSET_DROP, CAP_WAKE_ALARM, 0, 0, 0);
    }
    # Before Linux 5.16, a filter without this flag slows the program with mitigations.
    install_filter(SECCOMP_FILTER_FLAG_SPEC_ALLOW, $plan->{'id-filter'}[0]) if $own_account && (!$confined || $self->config->{'remap-root'});
    return if !$confined;
    # The capabilities are lost with the next exec.
    call(prctl => PR_CAPBSET_DROP, $_, 0, 0, 0) for grep { !($plan->{capabilities}[0] >> $_ & 1) } 0 .. slurp('/proc/sys/kernel/cap_last_cap');
    call(prctl => PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    return install_filter(0, $plan->{'confining-filter'}[0]);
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
