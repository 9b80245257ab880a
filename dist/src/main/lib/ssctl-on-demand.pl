# This is the part of ssctl-client.pl for commands that read their input, last long, or need a new process.
use strict;

our ($AF_UNIX, $SOCK_STREAM, $EINTR, $EAGAIN, $PATIENCE, $home, $is_link, $is_step, $job, @arguments, @output, %progress);
our ($socket, $input, $input_ended, $input_sent, $input_wanted, $attached, $writes, $streamed);
my ($LOCK_EX, $BACKLOG, $UNAVAILABLE, $OUTCOME_UNKNOWN) = (2, 4096, 3, 4);
# Each user may have so many, and each job again. Further commands run in JVMs of their own.
my $PROCESSES_MAX = 4;
# A process that a signal has stopped gets these times: while the command can start over, and after that.
my ($PATIENCE_STOPPED, $PATIENCE_STOPPED_COMMITTED) = (2, 15);
# This is more than any short command reads.
my $INPUT_BYTES_MAX = 2 << 20;
# A page of a long list should fit the young generation many times. Inside a job, the heap counts against the job's memory.
my $IN_JOB = '-Xms16m -Xss512k -XX:CICompilerCount=2 -Dio.netty.allocator.type=unpooled -XX:ArchiveRelocationMode=0';
my $OUTSIDE = '-Xms40m -XX:NewSize=24m';

# Reads the input of an attached command. The alarm ends a read whose data another process has taken meanwhile.
sub stream_input {
    local $SIG{ALRM} = sub { };
    alarm 1;
    my $length = sysread STDIN, my $data, 65536;
    my $error = $! + 0;
    alarm 0;
    return if !defined $length && ($error == $EINTR || $error == $EAGAIN);
    $input_wanted = 0;
    $input_sent = length($input .= $data) if $is_step;
    $! = $error;
    return send_frame(defined $length ? ('I', $data) : ('F', failure()));
}

# Reads the input up to its end, unless it pauses for so many seconds. Returns the error, if any.
sub collect_input {
    my ($seconds) = @_;
    while (!$input_ended && (is_ready(*STDIN, 0, $seconds) || !defined $seconds)) {
        my $length = sysread STDIN, $input, 65536, length $input;
        return failure() if !defined $length && $! != $EINTR && $! != $EAGAIN;
        $input_ended = defined $length && ($length == 0 || length $input > $INPUT_BYTES_MAX);
    }
    return '';
}

# Returns false if the input of a short command keeps it waiting.
sub send_input {
    return $input_wanted = $streamed = 1 if $attached && !$input_ended && $input_sent == length $input;
    my $error = $attached ? '' : collect_input(0.1);
    return 0 if !$attached && !$error && !$input_ended;
    my $part = substr $input, $input_sent, 65536;
    $input_sent += length $part;
    send_frame($error ? ('F', $error) : ('I', $part));
    return 1;
}

# Records a value together with its effects: so much input is not needed again, and this output is printed. Returns the error, if any.
sub keep_progress {
    my ($key, $used_bytes, $value, $text, $errors) = @_;
    $progress{$key} = $value;
    $input_sent -= length substr $input, 0, $used_bytes, '';
    return write_all(*STDOUT, $text) || write_all(*STDERR, $errors);
}

sub has_stalled {
    my ($silence) = @_;
    return $silence > $PATIENCE || $silence > ($writes || $streamed ? $PATIENCE_STOPPED_COMMITTED : $PATIENCE_STOPPED)
        && contents('/proc/' . (peer($socket))[0] . '/status') =~ /^State:\s*T/m;
}

sub give_up {
    push @output, ['E', 'ssctl: the process that ran this command stopped; ' . ($is_step ? "the step is cancelled\n"
        : $writes ? "the request may or may not have taken effect; squeue shows what runs\n" : "the output is incomplete\n")];
    return finish($writes || %progress ? $OUTCOME_UNKNOWN : $UNAVAILABLE);
}

# A library such as that of proxychains must be in the process that connects to the servers.
sub preloads_networking {
    for my $name (split /[: ]+/, $ENV{LD_PRELOAD}) {
        my $stem = $name =~ s/\.so.*//sr;
        my ($file) = $name =~ m{/} ? $name : contents('/proc/self/maps') =~ m{ (/\S*/\Q$stem\E[^/\s]*)$}m;
        return 1 if contents($file) =~ /connect\0|getaddrinfo\0|gethostbyname\0/;
    }
    return 0;
}

# The process inherits no descriptor but its socket, and no terminal, directory, umask, signal, soft limit or credential.
sub become_resident {
    my ($listener, $path) = @_;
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
    my $options = (defined $job ? $IN_JOB : $OUTSIDE) . ' -Xmx256m -Dsun.net.inetaddr.ttl=0 -Dsun.net.inetaddr.negative.ttl=0';
    %ENV = ((map { ($_, $ENV{$_}) } grep { /\A(?:PATH|JAVA_HOME|SURESTATE_JAVA)\z/ } keys %ENV),
        LC_ALL => 'C.UTF-8', SSCTL_MAIN => 'io.surestate.cli.resident.ResidentMain', SSCTL_OPTS => $options, MALLOC_ARENA_MAX => 2);
    # dash and Bash have different letters for the number of processes.
    my $raise = 'for f in t f d m v n p u; do ulimit -S -$f "$(ulimit -H -$f)"; done; ulimit -S -s 8192; ulimit -S -c 0';
    return exec '/bin/sh', '-c', "$raise; exec /bin/sh \"\$@\"", 'sh', "$home/bin/ssctl", $path, $home, defined $job ? 'job' : ();
}

# Binds the socket first, so that all commands that arrive during the start wait for the same process.
sub start_resident {
    my ($directory, $prefix, $path) = @_;
    open my $lock, '>>', "$directory/lock" or return;
    flock $lock, $LOCK_EX or return;
    return $_ for connect_to($path);
    return if count_residents($directory, $prefix) >= $PROCESSES_MAX;
    socket my $listener, $AF_UNIX, $SOCK_STREAM, 0 or return;
    unlink $path;
    bind $listener, pack('S Z108', $AF_UNIX, $path) and listen $listener, $BACKLOG or return;
    # The pipe ends when the process has closed what it inherited.
    pipe my $started, my $starting or return;
    my $child = fork // return;
    if (!$child) {
        become_resident($listener, $path) if !(fork // 1);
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

sub run_in_new_jvm {
    my $again;
    if (length $input || $input_ended) {
        # The child feeds what has been read already.
        my $parent = open $again, '-|';
        if (defined $parent && !$parent) {
            write_all(*STDOUT, $input);
            exec 'cat' if !$input_ended;
            exit 0;
        }
        open STDIN, '<&', $again or exit 126;
    }
    # The launcher has yet to make its preparations for a link.
    %ENV = (%ENV, $is_link ? (SSCTL_RESIDENT => 0) : (SURESTATE_OWN_JVM => 1));
    exec '/bin/sh', "$home/bin/ssctl", @arguments or print {*STDERR} "ssctl: $home/bin/ssctl: $!\n";
    exit 126;
}

1;
