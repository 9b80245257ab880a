# Launches tasks. A task's directory has its plan in task.journal: NUL-terminated fields, each a kind and a value.
#   launcher.pl spawn DIRECTORY BYTES     starts the tasks in DIRECTORY that standard input names, by lines of a task and the claim to win, and sees each to its end;
#                                      of an output the newest parts of BYTES are kept
#   launcher.pl enter LEADER WORD ...  becomes a part of the task in this directory, whose program is LEADER, and runs a command there
#   launcher.pl enter-container LEADER FILE WORD ...  likewise, with what FILE describes for a step's container; see image-mount.pl
#   launcher.pl forward LEADER PORT    likewise runs surestate-forward
#   launcher.pl forward-container PID PORT DOOR ...  runs it with the network, account and control groups of a container's process
#   launcher.pl sandbox|checkpoints|archive ...  see supervise, prepare_checkpoints and archive in sandbox.pl
use strict;
use warnings;
use Config;
use Fcntl qw(O_APPEND O_CREAT O_EXCL O_RDONLY O_WRONLY);

# Constants are inlined: the POSIX module would double this process's memory and slow down each fork.
use constant {
    WNOHANG      => 1,
    WUNTRACED    => 2,
    STOPPED      => 0x7f,
    TIOCSPGRP    => 0x5410,
    NOT_RUNNABLE => 126,
    NOT_FOUND    => 127,
    READ_BYTES   => 65536,
    # How late it may be noticed that a program has ended whose children still write.
    LOOK_SECONDS => 1,
    # How long launchers wait for a next task.
    QUIET_SECONDS => 2,
    # A task and its claim.
    LINE_BYTES => 128,
    # Of bpf(2), as in linux/bpf.h.
    LOAD_PROGRAM     => 5,
    ATTACH_PROGRAM   => 8,
    FOR_DEVICES      => 15,
    AT_DEVICES       => 6,
    BESIDE_OTHERS    => 2,
    INSTRUCTION_SIZE => 8,
};

# Their numbers among the system calls of a machine.
my %SETSID = ('x86_64' => 112, 'aarch64' => 157);
my %BPF    = ('x86_64' => 321, 'aarch64' => 280);
my ($MACHINE) = split /-/, $Config{archname};

# Appends its input to a file, and closes standard error once that is open. It outlasts a stop, to write the task's last lines.
my $COPIER = <<'END';
trap '' HUP INT TERM
[ -z "$SLURM_UMASK" ] || umask "$SLURM_UMASK"
case $1 in ?*/*) mkdir -p -- "${1%/*}" || exit ;; esac
[ -z "$2" ] || : >"$1"
exec cat >>"$1" 2>/dev/null
END

# A network of its own has a loopback that is down, and nothing else.
my @OWN_NETWORK = ('unshare', '--net', 'sh', '-c', 'ip link set lo up 2>/dev/null; exec "$@"', 'sh');

sub fail {
    my ($message, $status) = @_;
    syswrite STDERR, "surestate: $message\n";
    exit($status // NOT_RUNNABLE);
}

# Leaves for a session of its own.
sub lead {
    my $number = $SETSID{$MACHINE};
    if ($number) {
        syscall $number;
    } else {
        require POSIX;
        POSIX::setsid();
    }
}

# Whether one of these can be read from, at the latest after so many seconds.
sub readable {
    my ($seconds, @files) = @_;
    my $ready = '';
    vec($ready, fileno $_, 1) = 1 for @files;
    return select($ready, undef, undef, $seconds) > 0;
}

# By kind, all values in their order.
sub plan {
    open my $file, '<', 'task.journal' or fail("task.journal: $!");
    local $/ = "\0";
    my %plan = map { $_ => [] } qw(oom door filter folder cores account group network variable word ids sandbox private share hide expose pin
        secrets submit stdout stderr truncate parts copier warning);
    while (my $field = <$file>) {
        # What follows the last of them is for the agent.
        push @{ $plan{$1} }, $2 if $field =~ /\A(\w+) (.*)\0\z/s;
    }
    return %plan;
}

# Runs a step that uses sandbox.pl, which the start of an anonymous job never loads. Returns its error, if any.
sub attempt {
    my ($step) = @_;
    return eval { require($0 =~ s/[^\/]*\z/sandbox.pl/r); $step->(); 1 } ? '' : $@ =~ s/\n\z//r;
}

# Fails a start, with the reason in the task's record if there is one.
sub refuse {
    my ($record, $error) = @_;
    syswrite $record, 'error ' . $error =~ s/([^ -~]|[%+])/sprintf '%%%02X', ord $1/ger . "\n" if $record;
    fail($error);
}

# Calls bpf(2). Pointers are passed as the strings that they point to.
sub bpf {
    my ($command, $request) = @_;
    my $number = $BPF{$MACHINE} or fail("cannot keep it from devices that it does not hold: not known how on $MACHINE");
    my $result = syscall $number, $command, $request, length $request;
    fail("cannot keep it from devices that it does not hold: $!") if $result < 0;
    return $result;
}

# Attaches the device filter to the cgroup of this cgroup.procs file.
sub guard {
    my ($door, $digits) = @_;
    my ($program, $license) = (pack('H*', $digits), "\0");
    my $loaded = bpf(LOAD_PROGRAM, pack 'LLPP', FOR_DEVICES, length($program) / INSTRUCTION_SIZE, $program, $license);
    my $directory = $door =~ s{/[^/]*\z}{}r;
    sysopen my $group, $directory, O_RDONLY or fail("cannot see its control group: $!");
    bpf(ATTACH_PROGRAM, pack 'LLLL', fileno $group, $loaded, AT_DEVICES, BESIDE_OTHERS);
}

# Runs a command as the plan's account; nothing if it has none. Without a plus sign, setpriv would prefer a name of these digits.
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

# Moves on to the submit directory if the task's account can. While this process is not yet that account, returns options with which env does.
sub enter_submit_directory {
    my ($plan, $record) = @_;
    my ($directory) = @{ $plan->{submit} } or return;
    my @as_account = as_account($plan);
    # A job's private /tmp is not the submitter's, and is deleted with the job.
    my $entered = !grep({ $_ eq $directory } @{ $plan->{private} })
        && (@as_account ? system(@as_account, 'sh', '-c', 'cd "$0" 2>/dev/null', $directory) == 0 : chdir $directory);
    if ($record && $entered) {
        note($record, "submit-directory\n");
    } elsif ($record) {
        syswrite STDERR, "surestate: cannot enter $directory on this node; running in the task's own directory (see ssctl job fetch)\n";
    }
    return $entered && @as_account ? ('-C', $directory) : ();
}

# The variables whose values are secret, each as NAME=VALUE.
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
    if ($authenticated) {
        my $error = attempt(sub { @{ $plan->{pin} } ? Sandbox::pin_sources($plan) : Sandbox::confine($plan, @context{qw(namespaces leader add_mounts)}) });
        refuse($context{record}, $error) if $error;
    } elsif (my $error = $context{add_mounts} && attempt($context{add_mounts})) {
        fail($error);
    }
    my ($directory) = @{ $plan->{folder} };
    chdir $directory or refuse($context{record}, "working directory $directory: $!");
    my @env_options = enter_submit_directory($plan, $context{record});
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

# This process in a line of a task's record, by number and start time.
sub name {
    my ($role) = @_;
    open my $file, '<', '/proc/self/stat' or exit(1);
    my $stat = <$file>;
    my $began = (split ' ', substr $stat, rindex($stat, ')') + 2)[19];
    # In a sandbox, $$ is not the PID that the agent sees.
    my ($pid) = split ' ', $stat;
    return "$role $pid $began\n";
}

# Adds a line to a task's record, without which this process must not go on.
sub note {
    my ($record, $line) = @_;
    defined syswrite $record, $line or exit(1);
}

# Writes a task's output to rotated files. On a full disk, output is dropped until the next file so that the task never blocks.
sub keep {
    my ($output, $part_bytes, $data) = @_;
    $output->{bytes} += length $data;
    while (length $data) {
        if (!$output->{left}) {
            my $number = $output->{number}++;
            unlink sprintf 'out/%s.%09d', $output->{name}, $number - $output->{parts} if $number >= $output->{parts};
            $output->{left} = $part_bytes;
            mkdir 'out', 0700;
            open $output->{part}, '>', sprintf 'out/%s.%09d', $output->{name}, $number or $output->{part} = undef;
        }
        my $piece = substr $data, 0, $output->{left}, '';
        $output->{left} -= length $piece;
        my $written = $output->{part} ? syswrite $output->{part}, $piece : 0;
        $output->{part} = undef if ($written // 0) != length $piece;
    }
}

# CPU time of the processes that this one has waited for, and of those that they have.
sub children_seconds {
    my (undef, undef, $user, $system) = times;
    return $user + $system;
}

# Notes how the program ended, if it has, and its CPU time.
sub ended {
    my ($leader, $record, $flags) = @_;
    my $cpu_before = children_seconds();
    return 0 if waitpid($leader, $flags) != $leader;
    # Where the disk is full, its children's outputs still need somebody who takes them.
    syswrite $record, sprintf "cpu %.0f\nexit %d %d\n", 1000 * (children_seconds() - $cpu_before), $? >> 8, $? & 127;
    return 1;
}

# Like fork, into the plan's sandbox if it has one. Also returns its namespaces, or why it cannot be entered.
sub fork_for {
    my ($plan) = @_;
    my ($child, $namespaces, $error);
    for my $sandbox (@{ $plan->{sandbox} }) {
        $error = attempt(sub { Sandbox::isolating(sub { ($child, $namespaces) = Sandbox::fork_into($sandbox, 'create') }) });
    }
    return ($child // fork // exit(1), $namespaces, $error);
}

# The plan of a container describes its runtime, which is root. The writers of its output files have one of their own.
sub copier_plan {
    my ($plan) = @_;
    my %own = ((map { $_ => [] } keys %$plan), map { $_ => $plan->{$_} } qw(oom variable truncate));
    /\A(\w+) (.*)\z/s and push @{ $own{$1} }, $2 for @{ $plan->{copier} };
    return \%own;
}

# Starts the writer of an output file. It is a process of the task, so the path is opened with no other rights, view and limits.
sub start_copier {
    my ($plan, $output, $errors) = @_;
    my ($file) = @{ $plan->{ $output->{name} } } or return;
    $plan = copier_plan($plan) if @{ $plan->{copier} };
    pipe my $input, $output->{copy} or exit(1);
    my ($copier, $namespaces, $error) = fork_for($plan);
    return $copier if $copier;
    open STDIN, '<&', $input or exit(1);
    open STDERR, '>&', $errors or exit(1);
    fail($error) if $error;
    lead();
    guard($plan->{door}[0], $_) for @{ $plan->{filter} };
    my @variables = ("PATH=$ENV{PATH}", 'LC_ALL=C.UTF-8', grep { /\A(?:SURESTATE_|SLURM_UMASK=0?[0-7]{1,3}\z)/ } @{ $plan->{variable} });
    my @truncate = grep { $_ eq $file } @{ $plan->{truncate} };
    become({ %$plan, variable => \@variables }, ['sh', '-c', $COPIER, 'sh', $file, @truncate], namespaces => $namespaces);
}

# Copies both outputs until their last writer is gone, calling $look in between. Whenever the other one continues, the lengths of both
# are first added to the stream "order".
sub copy_outputs {
    my ($part_bytes, $look, @outputs) = @_;
    local $SIG{PIPE} = 'IGNORE';
    my $order = { name => 'order', parts => 2 };
    my $previous;
    while (my @open = grep { $_->{from} } @outputs) {
        my $ready = '';
        vec($ready, fileno $_->{from}, 1) = 1 for @open;
        my $count = select $ready, undef, undef, LOOK_SECONDS;
        for my $output ($count > 0 ? grep { vec $ready, fileno $_->{from}, 1 } @open : ()) {
            my $data;
            if (!sysread $output->{from}, $data, READ_BYTES) {
                delete @$output{qw(from copy)};
                next;
            }
            if ($output->{copy} && !syswrite $output->{copy}, $data) {
                delete $output->{copy};
                $data .= "\nsurestate: cannot write the output file any more; this log continues\n";
            }
            keep($order, $part_bytes, pack 'Q>*', map { $_->{bytes} // 0 } @outputs) if $previous && $previous != $output;
            $previous = $output;
            keep($output, $part_bytes, $data);
        }
        $look->();
    }
}

# Starts a task's program, the leader of a session of its own, and copies its outputs until their last writer is gone.
sub launch {
    my ($record, $part_bytes) = @_;
    my %plan = plan();
    pipe my $out, my $out_end or exit(1);
    pipe my $err, my $err_end or exit(1);
    pipe my $file_errors, my $file_errors_end or exit(1);
    my ($leader, $namespaces, $error) = fork_for(\%plan);
    if (!$leader) {
        open STDOUT, '>&', $out_end or exit(1);
        # One pipe for one file keeps the exact order.
        open STDERR, '>&', @{ $plan{stdout} } && !@{ $plan{stderr} } ? $out_end : $err_end or exit(1);
        note($record, name('leader'));
        # Who marks the directory sees the leader, or else the mark is seen here.
        kill KILL => $$ if -e 'stop' || -e 'fenced' || -e 'void';
        lead();
        refuse($record, $error) if $error;
        close $file_errors_end;
        # Read to the end: mkdir writes its message in parts.
        $error = '';
        1 while sysread $file_errors, $error, READ_BYTES, length $error;
        refuse($record, 'output file: ' . $error =~ s/\A\w+: (\d+: )?|\n//gr) if length $error;
        syswrite STDERR, "surestate: $_\n" for @{ $plan{warning} };
        guard($plan{door}[0], $_) for @{ $plan{filter} };
        become(\%plan, $plan{word}, namespaces => $namespaces, record => $record);
    }
    close $out_end;
    close $err_end;
    my $parts = $plan{parts}[0] // 2;
    my @outputs = ({ from => $out, name => 'stdout', parts => $parts }, { from => $err, name => 'stderr', parts => $parts });
    my @copiers = map { start_copier(\%plan, $_, $file_errors_end) } @outputs;
    close $file_errors_end;
    my $over = 0;
    copy_outputs($part_bytes, sub { $over ||= ended($leader, $record, WNOHANG) }, @outputs);
    $over || ended($leader, $record, 0);
    waitpid $_, 0 for @copiers;
    note($record, "copied\n");
}

# A launcher: runs one task after another, as requested by fixed-length lines.
sub serve {
    my ($directory, $part_bytes, $tasks, $free) = @_;
    $SIG{CHLD} = 'DEFAULT';
    open STDIN, '<', '/dev/null';
    my $me = name('launcher');
    while (sysread $tasks, my $line, LINE_BYTES) {
        my ($task, $claim) = split ' ', $line or last;
        if (chdir "$directory/$task" and sysopen my $record, $claim, O_WRONLY | O_APPEND) {
            note($record, $me);
            launch($record, $part_bytes);
            # Who marks the directory to end this process sees that it is through with the task, or else the mark is seen here.
            last if -e 'abandoned';
        }
        chdir $directory;
        syswrite $free, '.' or last;
    }
    exit(0);
}

# Ends with its input; what it started goes on. A launcher that has seen its task to its end gets the next one, as each costs as much as the start itself.
sub spawn {
    my ($directory, $part_bytes) = @_;
    chdir $directory or die "$directory: $!\n";
    # Nobody waits for launchers.
    $SIG{CHLD} = 'IGNORE';
    pipe my $tasks, my $give or die "pipe: $!\n";
    pipe my $freed, my $free or die "pipe: $!\n";
    my ($input, $waiting, $quiet) = ('', 0, 1);
    my $launcher = sub {
        my $launcher;
        # A failed fork may succeed soon.
        sleep 1 until defined($launcher = fork);
        if (!$launcher) {
            close $_ for $give, $freed;
            serve($directory, $part_bytes, $tasks, $free);
        }
    };
    while (1) {
        if (!readable($quiet ? undef : QUIET_SECONDS, \*STDIN, $freed)) {
            if (readable(0, $tasks)) {
                # Whoever should have taken it was killed.
                $launcher->();
            } else {
                syswrite $give, ' ' x LINE_BYTES while $waiting-- > 0;
                ($waiting, $quiet) = (0, 1);
            }
            next;
        }
        $quiet = 0;
        $waiting += sysread $freed, my $dots, READ_BYTES if readable(0, $freed);
        next if !readable(0, \*STDIN);
        sysread STDIN, $input, READ_BYTES, length $input or last;
        while ($input =~ s/\A(.*)\n//) {
            my ($task, $claim) = split ' ', $1;
            # Creating this name decides the race: an agent that created it first, as a directory, abandoned the start.
            sysopen my $record, "$task/$claim", O_WRONLY | O_CREAT | O_EXCL or next;
            syswrite $give, sprintf '%-*s', LINE_BYTES, "$task $claim";
            if ($waiting > 0) {
                $waiting--;
            } else {
                $launcher->();
            }
        }
    }
}

# A shell gives its terminal back to the process group that had it, and fails if that is outside its PID namespace.
sub take_terminal {
    local $SIG{TTOU} = 'IGNORE';
    setpgrp;
    my $group = pack 'i', getpgrp;
    ioctl STDIN, TIOCSPGRP, $group;
}

sub enter {
    my ($leader, $add_mounts, @words) = @_;
    my %plan = plan();
    # Looked at once this process can be seen to belong to the task: whoever proves later that nothing of it is left sees this one too.
    -d "/proc/$leader" or fail('the task has ended');
    # On a terminal it stays in its session.
    lead() if !-t STDIN;
    my ($child, $namespaces);
    for my $sandbox (@{ $plan{sandbox} }) {
        my $error = attempt(sub { ($child, $namespaces) = Sandbox::fork_into($sandbox) });
        fail($error) if $error;
    }
    take_terminal() if !$child && $namespaces && -t STDIN;
    become(\%plan, \@words, namespaces => $namespaces, leader => $leader, add_mounts => $add_mounts) if !$child;
    # The child gets these signals too, and decides the exit code.
    $SIG{$_} = 'IGNORE' for qw(INT QUIT TERM);
    # Ctrl-Z stops a command on a terminal, and no shell would continue it.
    kill CONT => -$child while waitpid($child, -t STDIN ? WUNTRACED : 0) > 0 && (${^CHILD_ERROR_NATIVE} & 0xff) == STOPPED;
    exit($? & 127 ? 128 + ($? & 127) : $? >> 8);
}

sub enter_container {
    my ($leader, $file, @words) = @_;
    my ($descriptor, $add_mounts);
    my $error = attempt(sub {
        require($0 =~ s/[^\/]*\z/image-mount.pl/r);
        ($descriptor, $add_mounts) = ImageMount::prepare($file, $0 =~ s/[^\/]*\z/mounts\/agent/r);
    });
    fail($error) if $error;
    enter($leader, $add_mounts, 'env', "SURESTATE_CONTAINER_FD=$descriptor", @words);
}

sub forwarder {
    return ($^X, $0 =~ s/[^\/]*\z/surestate-forward/r, @_);
}

# An image need not have a program that could do it, so this one stays among the node's files.
sub forward_container {
    my ($pid, $port, @doors) = @_;
    my %plan = plan();
    open my $status, '<', "/proc/$pid/status" or fail('the task has ended');
    my %id = map { /\A([UG]id):\s+(\d+)/ } <$status>;
    my @enter = ('nsenter', "--net=/proc/$pid/ns/net", 'setpriv', '--reuid', "+$id{Uid}", '--regid', "+$id{Gid}", '--clear-groups', '--no-new-privs');
    my %own = ((map { $_ => [] } keys %plan), (map { $_ => $plan{$_} } qw(oom variable)), folder => ['/'], door => [ @doors, @{ $plan{door} } ]);
    lead();
    become(\%own, [ @enter, forwarder($port) ]);
}

sub run_helper {
    my $error = attempt(@_) or return;
    print "$error\n";
    exit(1);
}

my %uses = (
    spawn       => \&spawn,
    enter       => sub { enter(shift, undef, @_) },
    'enter-container' => \&enter_container,
    forward     => sub { enter($_[0], undef, forwarder($_[1])) },
    'forward-container' => \&forward_container,
    sandbox     => sub { run_helper(sub { Sandbox::supervise(@ARGV) }) },
    archive     => sub { fail(attempt(sub { Sandbox::archive(@ARGV) })) },
    checkpoints => sub { run_helper(sub { Sandbox::prepare_checkpoints(@ARGV) }) },
);
my $use = shift @ARGV;
$uses{$use}->(@ARGV);
