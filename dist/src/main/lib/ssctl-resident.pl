# This is the part of ssctl-client.pl that finds or starts the user's resident process.
use strict;

my ($LOCK_EX, $BACKLOG) = (2, 4096);
# Each user may have so many, and each job again. Further commands run in JVMs of their own.
my $PROCESSES_MAX = 4;
# A process may exit just as a command arrives.
my $ATTEMPTS = 3;

my $job = $ENV{SURESTATE_JOB_UID} // $ENV{SLURM_JOB_ID};
# A page of a long list should fit the young generation many times. Inside a job, the heap counts against the job's memory.
my $IN_JOB = '-Xms16m -Xss512k -XX:CICompilerCount=1 -Dio.netty.allocator.type=unpooled -XX:+UnlockDiagnosticVMOptions -XX:ArchiveRelocationMode=0';
my $OPTIONS = (defined $job ? $IN_JOB : '-Xms40m -XX:NewSize=24m') . ' -Xmx256m -Dsun.net.inetaddr.ttl=0 -Dsun.net.inetaddr.negative.ttl=0';

# Returns what a process inherits and cannot shed. Callers that differ in it share no process. They may differ in their mount
# namespaces, because a command reads its files through its client, and in their login sessions.
sub context {
    my ($jar) = @_;
    return join "\0", $jar, (stat $jar)[0, 1, 7, 9],
        # It ends with the task or the cancelled step in which it was started.
        @ENV{qw(SURESTATE_HOSTFILE SURESTATE_STEP)},
        (map { (stat)[0, 1] } qw(/ /etc/hosts /etc/localtime /etc/resolv.conf)),
        (map { readlink "/proc/self/ns/$_" } qw(net pid user)),
        contents('/proc/self/status') =~ /^((?:Uid|Gid|Groups|CapEff|NoNewPrivs|Seccomp\w*|Cpus_allowed):.*)/mg,
        contents('/proc/self/limits') =~ /^Max (?:cpu time|file size|data size|processes|open files|address space) +\S+ +(\S+)/mg,
        # These are the nice value and the scheduling policy.
        (split ' ', contents('/proc/self/stat') =~ s/.*\)//sr)[16, 38],
        contents('/proc/self/cgroup') =~ s/session-\w+\.scope//gr,
        map { contents("/proc/self/$_") } qw(attr/current oom_score_adj);
}

# This is FNV-1a, since perl-base has no digests.
sub hash {
    my ($text) = @_;
    use integer;
    my $hash = -3750763034362895579;
    $hash = ($hash ^ $_) * 1099511628211 for unpack 'C*', $text;
    return sprintf '%016x', $hash;
}

# Returns nothing unless the directory is private to this user.
sub socket_directory {
    my $runtime = $ENV{XDG_RUNTIME_DIR};
    my $directory = $runtime =~ m{^/[ -~]{1,64}\z} && -d $runtime && -o _ ? "$runtime/ssctl" : "/tmp/ssctl-$>";
    mkdir $directory, 0700;
    my (undef, undef, $mode, undef, $owner) = lstat $directory or return;
    return -d _ && $owner == $> && !($mode & 0077) ? $directory : ();
}

# The process inherits no descriptor but its socket, and no terminal, directory, umask, signal, soft limit or credential.
sub become_resident {
    my ($listener, $launcher, $path) = @_;
    require POSIX;
    POSIX::setsid();
    # Clients learn the process at the other end from the last call of listen.
    listen $listener, $BACKLOG;
    open STDIN, '<&', $listener or return;
    open $_, '>', '/dev/null' or return for *STDOUT, *STDERR;
    opendir my $descriptors, '/proc/self/fd' or return;
    POSIX::close($_) for grep { $_ > 2 } readdir $descriptors;
    chdir '/';
    umask 077;
    $SIG{$_} = 'DEFAULT' for grep { $SIG{$_} eq 'IGNORE' } keys %SIG;
    POSIX::sigprocmask(POSIX::SIG_SETMASK(), POSIX::SigSet->new);
    %ENV = ((map { ($_, $ENV{$_}) } grep { /\A(?:PATH|JAVA_HOME|SURESTATE_JAVA)\z/ } keys %ENV),
        LC_ALL => 'C.UTF-8', SSCTL_MAIN => 'io.surestate.cli.resident.ResidentMain', SSCTL_OPTS => $OPTIONS, MALLOC_ARENA_MAX => 2);
    # dash and Bash have different letters for the number of processes.
    my $raise = 'for f in t f d m v n p u; do ulimit -S -$f "$(ulimit -H -$f)"; done; ulimit -S -s 8192; ulimit -S -c 0';
    return exec '/bin/sh', '-c', "$raise; exec /bin/sh \"\$@\"", 'sh', $launcher, $path, $launcher =~ s{/bin/[^/]*\z}{}r,
        defined $job ? 'job' : ();
}

# Binds the socket first, so that all commands that arrive during the start wait for the same process.
sub start_resident {
    my ($launcher, $path) = @_;
    my $listener = unix_socket() or return;
    unlink $path;
    bind $listener, address($path) and listen $listener, $BACKLOG or return;
    # The pipe ends when the process has closed what it inherited.
    pipe my $started, my $starting or return;
    my $child = fork // return;
    if (!$child) {
        become_resident($listener, $launcher, $path) if !(fork // 1);
        kill 'KILL', $$;
    }
    close $starting;
    waitpid $child, 0;
    sysread $started, my $nothing, 1;
    return connect_to($path);
}

# Removes the sockets of processes that were killed, and counts the others.
sub count_residents {
    my ($directory, $prefix) = @_;
    opendir my $names, $directory or return $PROCESSES_MAX;
    return scalar grep { connect_to("$directory/$_", 1) || !unlink "$directory/$_" } grep { /\A$prefix-/ } readdir $names;
}

sub connect_to_resident {
    my ($launcher, $directory, $prefix, $path) = @_;
    my $resident = connect_to($path) || do {
        open my $lock, '>>', "$directory/lock" or return;
        flock $lock, $LOCK_EX or return;
        connect_to($path) || count_residents($directory, $prefix) < $PROCESSES_MAX && start_resident($launcher, $path);
    };
    return $resident && (peer($resident))[1] == $> ? $resident : ();
}

# Returns if the command needs a JVM of its own.
sub run_in_resident_process {
    my ($launcher, $jar) = @_;
    my $directory = socket_directory() or return;
    my $prefix = substr hash($job // ''), -8;
    my $path = "$directory/$prefix-" . hash(context($jar));
    for (1 .. $ATTEMPTS) {
        my $found = (stat $path)[1];
        my $outcome = run_on(sub { connect_to_resident($launcher, $directory, $prefix, $path) });
        last if $outcome ne 'gone' && $outcome ne 'silent';
        # A process exits once its socket is gone. Another command may have replaced it already.
        unlink $path if $outcome eq 'silent' && (stat $path)[1] == $found;
    }
    return;
}

1;
