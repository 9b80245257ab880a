# Turns this process into a process of a task, with its cgroups, devices, account, directory and variables, and executes a program.
package Launcher::Exec;
use strict;
use warnings;
use Exporter qw(import);
use Fcntl qw(O_RDONLY);
use Launcher::Common qw(attempt fail note refuse);
use Linux qw(BPF_CGROUP_DEVICE BPF_F_ALLOW_MULTI BPF_PROG_ATTACH BPF_PROG_LOAD BPF_PROG_TYPE_CGROUP_DEVICE SIG_SETMASK);
use Syscalls qw(call parent_of try_call);

our @EXPORT_OK = qw(attach_device_filter become);

use constant { NOT_RUNNABLE => 126, NOT_FOUND => 127, INSTRUCTION_SIZE => 8 };

# This follows helpers such as setpriv, whose rights the program's variables must not touch. Anybody can read a command line, so it
# takes those from its own environment, where they have names that affect no helper. 2 is ENOENT.
my $RESTORE_VARIABLES = <<'END';
chdir $_ or warn "surestate: $_: $!\n" and exit 126 for $ENV{DIRECTORY} // ();
%ENV = map { split /=/, $ENV{$_}, 2 } grep { /\AV\d/ } keys %ENV;
exec { $ARGV[0] } @ARGV or warn "surestate: $ARGV[0]: $!\n" and exit($! == 2 ? 127 : 126);
END

# A new network namespace has only a loopback interface, which is down.
my @OWN_NETWORK = ('unshare', '--net', 'sh', '-c', 'ip link set lo up 2>/dev/null; exec "$@"', 'sh');

# Calls bpf(2). Pointers are passed as the strings that they point to.
sub bpf {
    my ($command, $request) = @_;
    return eval { call(bpf => $command, $request, length $request) } // fail('cannot keep it from devices that it does not hold: ' . $@ =~ s/\Abpf: |\n//gr);
}

# Attaches the device filter to the cgroup of this cgroup.procs file.
sub attach_device_filter {
    my ($door, $digits) = @_;
    my ($program, $license) = (pack('H*', $digits), "\0");
    my $loaded = bpf(BPF_PROG_LOAD, pack 'LLPP', BPF_PROG_TYPE_CGROUP_DEVICE, length($program) / INSTRUCTION_SIZE, $program, $license);
    sysopen my $group, parent_of($door), O_RDONLY or fail("cannot see its control group: $!");
    bpf(BPF_PROG_ATTACH, pack 'LLLL', fileno $group, $loaded, BPF_CGROUP_DEVICE, BPF_F_ALLOW_MULTI);
    return;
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
    return;
}

# Returns whether the plan's account, which this process has yet to become, can enter a directory.
sub account_can_enter {
    my ($plan, $directory) = @_;
    return system(as_account($plan), 'sh', '-c', 'cd "$0" 2>/dev/null', $directory) == 0;
}

# Enters the working directory. If a file server denies that to root alone, returns it, to be entered as the account.
sub enter_working_directory {
    my ($plan, $record_file) = @_;
    my ($directory) = @{ $plan->{folder} };
    return if chdir $directory;
    my $error = "working directory $directory: $!";
    return @{ $plan->{account} } && account_can_enter($plan, $directory) ? $directory : refuse($record_file, $error);
}

# Moves on to the submit directory if the task's account can. While this process is not yet that account, returns it instead.
sub enter_submit_directory {
    my ($plan, $record_file) = @_;
    my ($directory) = @{ $plan->{submit} } or return;
    my @as_account = as_account($plan);
    # A job's private /tmp is not the submitter's, and is deleted with the job.
    my $entered = !grep({ $_ eq $directory } @{ $plan->{private} })
        && (@as_account ? account_can_enter($plan, $directory) : chdir $directory);
    if ($record_file && $entered) {
        note($record_file, "submit-directory\n");
    } elsif ($record_file) {
        syswrite STDERR, "surestate: cannot enter $directory on this node; running in the task's own directory (see ssctl job fetch)\n";
    }
    return $entered && @as_account ? $directory : ();
}

# Returns the variables whose values are secret, each as NAME=VALUE.
sub secret_variables {
    my ($plan, $record_file) = @_;
    my ($path) = @{ $plan->{secrets} } or return;
    open my $file, '<', $path or refuse($record_file, "secrets: $path: $!");
    local $/ = "\0";
    chomp(my @secrets = <$file>);
    return @secrets;
}

sub enter_cgroups {
    my ($plan) = @_;
    for my $door (@{ $plan->{door} }) {
        open my $group, '>', $door or fail("cannot enter its control group: $!");
        syswrite $group, '0' or fail("cannot enter its control group: $!");
    }
    # The agent, from which this is inherited, is among the last that the kernel kills for memory.
    if (open my $score, '>', '/proc/self/oom_score_adj') {
        syswrite $score, $plan->{oom}[0] // 0;
    }
    return;
}

# Gives this process the task's view of the files, and in an authenticated job its account.
sub isolate {
    my ($plan, %context) = @_;
    # This file names the leader's mount namespace once that is complete.
    my $mounted;
    open $mounted, '>', 'mounted' or fail("mounted: $!") if $plan->{namespace} and $context{record};
    my @view = ($plan, @context{qw(namespaces leader add_mounts)});
    my @steps = @{ $plan->{ids} } ? sub { @{ $plan->{pin} } ? Sandbox::pin_sources($plan) : Sandbox::confine(@view) }
        : ($plan->{namespace} ? sub { Sandbox::enter_view(@view) } : (), $context{add_mounts} // ());
    my $error = @steps && attempt(sub { $_->() for @steps });
    refuse($context{record}, $error) if $error;
    note($mounted, readlink '/proc/self/ns/mnt') if $mounted;
    return;
}

# Executes a program in the plan's directory and account. %context has the sandbox's namespaces, and either the record of a
# new task or the leader of a running one. Its add_mounts is called with the task's view of the files, before privileges go.
sub become {
    my ($plan, $words, %context) = @_;
    my @words = @$words;
    enter_cgroups($plan);
    my $is_program = $context{record} || $context{leader};
    give_streams($plan) if $is_program;
    my @secrets = $is_program ? secret_variables($plan, $context{record}) : ();
    isolate($plan, %context);
    my @to_enter = (enter_working_directory($plan, $context{record}), enter_submit_directory($plan, $context{record}));
    my @before = map { ('taskset', '-c', $_) } @{ $plan->{cores} };
    push @before, $context{leader} ? ('nsenter', "--net=/proc/$context{leader}/ns/net") : @OWN_NETWORK if @{ $plan->{network} };
    push @before, as_account($plan);
    my %variables = map { split /=/, $_, 2 } (map { 'HOME=' . (getpwnam $_)[7] } @{ $plan->{account} }), @{ $plan->{variable} }, @secrets;
    if (@before && !@{ $plan->{ids} }) {
        my $number = 0;
        %variables = (%ENV, (map { (DIRECTORY => $_) } @to_enter), map { ('V' . $number++ => "$_=$variables{$_}") } keys %variables);
        unshift @words, @before, $^X, '-e', $RESTORE_VARIABLES, '--';
    }
    %ENV = %variables;
    $SIG{$_} = 'DEFAULT' for grep { ($SIG{$_} // '') eq 'IGNORE' } keys %SIG;
    try_call(rt_sigprocmask => SIG_SETMASK, pack('Q', 0), 0, 8);
    no warnings 'exec';
    exec { $words[0] } @words;
    return fail("$words[0]: $!", $!{ENOENT} ? NOT_FOUND : NOT_RUNNABLE);
}

1;
