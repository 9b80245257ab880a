# Turns this process into a process of a task, with its cgroups, devices, account, directory and variables, and executes a program.
package Launcher::Exec;
use strict;
use warnings;
use Exporter qw(import);
use Fcntl qw(O_RDONLY);

BEGIN { require(__FILE__ =~ s{[^/]*\z}{launcher-common.pl}r); Launcher::Common->import(qw(attempt fail machine note refuse)) }

our @EXPORT_OK = qw(attach_device_filter become);

use constant {
    NOT_RUNNABLE => 126,
    NOT_FOUND    => 127,
    # These belong to bpf(2), and have the values of linux/bpf.h.
    LOAD_PROGRAM     => 5,
    ATTACH_PROGRAM   => 8,
    FOR_DEVICES      => 15,
    AT_DEVICES       => 6,
    BESIDE_OTHERS    => 2,
    INSTRUCTION_SIZE => 8,
};

# This maps each machine to its number of the system call.
my %BPF = ('x86_64' => 321, 'aarch64' => 280);

# A new network namespace has only a loopback interface, which is down.
my @OWN_NETWORK = ('unshare', '--net', 'sh', '-c', 'ip link set lo up 2>/dev/null; exec "$@"', 'sh');

# Calls bpf(2). Pointers are passed as the strings that they point to.
sub bpf {
    my ($command, $request) = @_;
    my $machine = machine();
    my $number = $BPF{$machine} or fail("cannot keep it from devices that it does not hold: not known how on $machine");
    my $result = syscall $number, $command, $request, length $request;
    fail("cannot keep it from devices that it does not hold: $!") if $result < 0;
    return $result;
}

# Attaches the device filter to the cgroup of this cgroup.procs file.
sub attach_device_filter {
    my ($door, $digits) = @_;
    my ($program, $license) = (pack('H*', $digits), "\0");
    my $loaded = bpf(LOAD_PROGRAM, pack 'LLPP', FOR_DEVICES, length($program) / INSTRUCTION_SIZE, $program, $license);
    my $directory = $door =~ s{/[^/]*\z}{}r;
    sysopen my $group, $directory, O_RDONLY or fail("cannot see its control group: $!");
    bpf(ATTACH_PROGRAM, pack 'LLLL', fileno $group, $loaded, AT_DEVICES, BESIDE_OTHERS);
}

# Returns the words that run a command as the plan's account, if it has one. Without a plus sign, setpriv would prefer a name of these digits.
sub as_account {
    my ($plan) = @_;
    my ($account) = @{ $plan->{account} } or return;
    my $primary = (getpwnam $account)[3] // fail("no such account: $account");
    return ('setpriv', '--reuid', $account, '--regid', '+' . ($plan->{group}[0] // $primary), '--init-groups');
}

# Gives this process's pipes and terminal to the plan's account. Only their owner can open them by a name such as /dev/stderr.
sub give_streams {
    my ($plan) = @_;
    my ($uid) = ((map { /\A(\d+)/ } @{ $plan->{ids} }), map { scalar getpwnam $_ } @{ $plan->{account} });
    chown $uid, -1, grep { -p $_ || -t $_ } \*STDIN, \*STDOUT, \*STDERR if $uid;
}

# Returns whether the plan's account, which this process has yet to become, can enter a directory.
sub account_can_enter {
    my ($plan, $directory) = @_;
    return system(as_account($plan), 'sh', '-c', 'cd "$0" 2>/dev/null', $directory) == 0;
}

# Enters the working directory. If a file server denies that to root alone, returns options with which env does it as the account.
sub enter_working_directory {
    my ($plan, $record) = @_;
    my ($directory) = @{ $plan->{folder} };
    return if chdir $directory;
    my $error = "working directory $directory: $!";
    return @{ $plan->{account} } && account_can_enter($plan, $directory) ? ('-C', $directory) : refuse($record, $error);
}

# Moves on to the submit directory if the task's account can. While this process is not yet that account, returns options with which env does.
sub enter_submit_directory {
    my ($plan, $record) = @_;
    my ($directory) = @{ $plan->{submit} } or return;
    my @as_account = as_account($plan);
    # A job's private /tmp is not the submitter's, and is deleted with the job.
    my $entered = !grep({ $_ eq $directory } @{ $plan->{private} })
        && (@as_account ? account_can_enter($plan, $directory) : chdir $directory);
    if ($record && $entered) {
        note($record, "submit-directory\n");
    } elsif ($record) {
        syswrite STDERR, "surestate: cannot enter $directory on this node; running in the task's own directory (see ssctl job fetch)\n";
    }
    return $entered && @as_account ? ('-C', $directory) : ();
}

# Returns the variables whose values are secret, each as NAME=VALUE.
sub secret_variables {
    my ($plan, $record) = @_;
    my ($path) = @{ $plan->{secrets} } or return;
    open my $file, '<', $path or refuse($record, "secrets: $path: $!");
    local $/ = "\0";
    chomp(my @secrets = <$file>);
    return @secrets;
}

# Anybody can read a command line, so env expands these from its own environment, where their names affect no helper.
sub hidden_from_arguments {
    $ENV{"SURESTATE_SECRET_$_"} = $_[$_] for 0 .. $#_;
    return @_ ? ('-S', join ' ', map { "\${SURESTATE_SECRET_$_}" } 0 .. $#_) : ();
}

# Executes a program in the plan's directory and account. %context has the sandbox's namespaces, and either the record of a
# new task or the leader of a running one. Its add_mounts is called with the task's view of the files, before privileges go.
sub become {
    my ($plan, $words, %context) = @_;
    my @words = @$words;
    for my $door (@{ $plan->{door} }) {
        open my $group, '>', $door or fail("cannot enter its control group: $!");
        syswrite $group, '0' or fail("cannot enter its control group: $!");
    }
    # The agent, from which this is inherited, is among the last that the kernel kills for memory.
    if (open my $score, '>', '/proc/self/oom_score_adj') {
        syswrite $score, $plan->{oom}[0] // 0;
    }
    my $is_program = $context{record} || $context{leader};
    give_streams($plan) if $is_program;
    my @secrets = $is_program ? secret_variables($plan, $context{record}) : ();
    my $authenticated = @{ $plan->{ids} };
    # This file names the leader's mount namespace once that is complete.
    my $mounted;
    open $mounted, '>', 'mounted' or fail("mounted: $!") if $plan->{namespace} && $context{record};
    my @view = ($plan, @context{qw(namespaces leader add_mounts)});
    my @steps = $authenticated ? sub { @{ $plan->{pin} } ? Sandbox::pin_sources($plan) : Sandbox::confine(@view) }
        : ($plan->{namespace} ? sub { Sandbox::enter_view(@view) } : (), $context{add_mounts} // ());
    my $error = @steps && attempt(sub { $_->() for @steps });
    refuse($context{record}, $error) if $error;
    note($mounted, readlink '/proc/self/ns/mnt') if $mounted;
    my @env_options = (enter_working_directory($plan, $context{record}), enter_submit_directory($plan, $context{record}));
    my @variables = @{ $plan->{variable} };
    my @before = map { ('taskset', '-c', $_) } @{ $plan->{cores} };
    push @before, $context{leader} ? ('nsenter', "--net=/proc/$context{leader}/ns/net") : @OWN_NETWORK if @{ $plan->{network} };
    push @before, as_account($plan);
    unshift @variables, map { 'HOME=' . (getpwnam $_)[7] } @{ $plan->{account} };
    my %secret = map { split /=/, $_, 2 } @secrets;
    @variables = grep { !exists $secret{s/=.*//sr} } @variables;
    if (@before && !$authenticated) {
        # What comes before the program may have rights that the program's variables must not touch.
        @words = ('sh', '-c', 'exec "$@"', 'sh', @words) if $words[0] =~ /=/;
        @words = (@before, 'env', '-i', @env_options, hidden_from_arguments(@secrets), @variables, @words);
    } else {
        %ENV = map { split /=/, $_, 2 } @variables, @secrets;
    }
    $SIG{$_} = 'DEFAULT' for qw(HUP INT QUIT PIPE TERM CHLD);
    no warnings 'exec';
    exec { $words[0] } @words;
    fail("$words[0]: $!", $!{ENOENT} ? NOT_FOUND : NOT_RUNNABLE);
}

1;
