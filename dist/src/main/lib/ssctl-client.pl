# Passes a command line of ssctl to the host's command service or to the user's resident process, or else runs it in a new JVM.
# Usage: perl -t -C0 ssctl-client.pl LAUNCHER JAR PLACE ARGUMENT..., where the place is that of the command in command-table,
# or "step" if ssctl-srun.pl has loaded this script.
# The frames are described in io.surestate.cli.resident.Frames. The script needs only perl-base.
use strict;

# These are the values of Linux on x86-64 and ARM64. Loading the module Socket takes longer than all the rest of this script.
my ($AF_UNIX, $SOCK_STREAM, $SOL_SOCKET, $SO_PEERCRED, $SO_RCVTIMEO, $SO_SNDTIMEO) = (1, 1, 1, 17, 20, 21);
my ($EINTR, $EAGAIN, $EPIPE, $ETIMEDOUT, $PIPE_BUF) = (4, 11, 32, 110, 4096);
my ($REFUSED, $UNAVAILABLE, $OUTCOME_UNKNOWN) = (1, 3, 4);
# The client waits this many seconds for a frame. A slow process gets long, because a new JVM would be slower still and add load.
my $PATIENCE = 120;
# A process that a signal has stopped gets these times: while the command can start over, and after that.
my ($PATIENCE_STOPPED, $PATIENCE_STOPPED_COMMITTED) = (2, 15);
# This is more than any short command reads.
my $INPUT_BYTES_MAX = 2 << 20;
# A step that has begun looks so many more times for another resident process.
my $resumptions_left = 30;

my ($launcher, $jar, $place, @arguments) = @ARGV;
my $is_step = $place eq 'step';

# The launcher set this to keep Perl from loading the locale, which takes time and may not be installed.
delete $ENV{PERL_SKIP_LOCALE_INIT} if $ENV{PERL_SKIP_LOCALE_INIT} eq 'ssctl';

# These hold the input that a command gets again if it starts over or is resumed, and what a step has recorded for that.
my ($input, $input_ended, %progress) = ('', 0);
# This holds the exit code, once a signal has come.
my $signalled;
# These are the frames of signal handlers, which must not interrupt another. One that cannot be sent is kept for the next process.
my @queued;
# These belong to the current connection. Output is kept until the command ends or attaches, so that a slow reader holds up no process.
my ($socket, $received, $input_sent, $input_wanted, $signal_sent, $trapped, $attached, $writes, $streamed, @output);

sub contents {
    my ($path) = @_;
    open my $file, '<:raw', $path or return '';
    local $/;
    return scalar <$file>;
}

sub unix_socket {
    socket my $new, $AF_UNIX, $SOCK_STREAM, 0 or return;
    binmode $new;
    return $new;
}

sub address {
    my ($path) = @_;
    return pack 'S Z108', $AF_UNIX, $path;
}

sub connect_to {
    my ($path, $seconds) = @_;
    my $new = unix_socket() or return;
    setsockopt $new, $SOL_SOCKET, $_, pack 'l!l!', $seconds // $PATIENCE, 0 for $SO_SNDTIMEO, $SO_RCVTIMEO;
    return connect($new, address($path)) ? $new : ();
}

# Returns the process and the user at the other end.
sub peer {
    my ($connected) = @_;
    return unpack 'iI', getsockopt $connected, $SOL_SOCKET, $SO_PEERCRED;
}

sub is_ready {
    my ($handle, $writing, $seconds) = @_;
    vec(my $wanted = '', fileno $handle, 1) = 1;
    return 0 < ($writing ? select undef, $wanted, undef, $seconds : select $wanted, undef, undef, $seconds);
}

sub failure {
    return ($! + 0) . " $!";
}

# Returns the error, if any. After a signal, what a standard stream does not take at once is dropped.
sub write_all {
    my ($handle, $bytes) = @_;
    my $is_standard = fileno $handle <= 2;
    while (length $bytes) {
        return '' if $signalled && $is_standard && !is_ready($handle, 1, 0);
        my $written = syswrite $handle, $bytes, $signalled ? $PIPE_BUF : length $bytes;
        if (defined $written) {
            substr $bytes, 0, $written, '';
        } elsif ($! == $EAGAIN && $is_standard) {
            is_ready($handle, 1, 1);
        } elsif ($! != $EINTR) {
            return failure();
        }
    }
    return '';
}

sub send_frame {
    my ($type, $payload) = @_;
    return write_all($socket, pack 'a N/a*', $type, $payload);
}

sub queue_frame {
    return push @queued, [@_];
}

# Answers with the first bytes of a file or a socket, or with the error of opening or reading it.
sub send_contents {
    my ($handle, $bytes_max) = @_;
    return send_frame('N', failure()) if !$handle;
    my ($data, $count) = ('', 1);
    while ($count && length $data < $bytes_max) {
        $count = sysread $handle, $data, $bytes_max - length $data > 65536 ? 65536 : $bytes_max - length $data, length $data;
        next if defined $count || ($count = $! == $EINTR);
        $! = $ETIMEDOUT if $! == $EAGAIN;
        return send_frame('N', failure());
    }
    return send_frame('A', $data);
}

# Returns false for a pipe or a device, which a command that starts over could not read again.
sub send_file {
    my ($bytes_max, $path) = @_;
    return 0 if stat $path and !-f _ && !-d _ && $path ne '/dev/null';
    my $opened = open my $file, '<:raw', $path;
    send_contents($opened && $file, $bytes_max);
    return 1;
}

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

# Returns the error of the standard output, unless its reader has left.
sub write_output {
    my $error = '';
    for (splice @output) {
        my ($type, $bytes) = @{$_};
        write_all(*STDERR, $bytes) if $type eq 'E';
        $error ||= write_all(*STDOUT, $bytes) if $type eq 'O';
    }
    return $error =~ /\A(?!$EPIPE )\d+ (.*)/s ? $1 : '';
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

# Returns the type and the payload; the type is 'closed' or 'silent' if no frame comes.
sub next_frame {
    my ($greeted) = @_;
    my $silence = 0;
    until (length $received >= 5 && length $received >= 5 + unpack 'x N', $received) {
        send_frame('S', '') if $signalled && !$signal_sent++;
        shift @queued while $trapped && @queued && !send_frame(@{ $queued[0] });
        my $ready = '';
        vec($ready, $_, 1) = 1 for fileno $socket, $input_wanted ? 0 : ();
        my $count = select $ready, undef, undef, 1;
        if ($count > 0) {
            stream_input() if vec $ready, 0, 1;
            sysread $socket, $received, 65536, length $received or return 'closed' if vec $ready, fileno $socket, 1;
        } elsif ($count == 0) {
            return 'silent' if has_stalled(++$silence);
            # A command that waits for the servers says so.
            write_output() if grep({ $_->[1] =~ /\Assctl: waiting/ } @output) && !grep { $_->[0] eq 'O' } @output;
            send_frame('P', '') if $greeted;
        }
    }
    my ($type, $payload) = unpack 'a N/a*', $received;
    substr $received, 0, 5 + length $payload, '';
    return ($type, $payload);
}

sub request {
    my ($name, $home) = (getpwuid $>)[0, 7];
    my $kind = !((lstat '/proc/self/fd/0')[2] & 0400) ? 'WRITE_ONLY'
        : readlink('/proc/self/fd/0') =~ m{\A/dev/(?:pts/|tty)} ? 'TERMINAL' : 'OTHER';
    return join "\0", $>, $name // '?', $home // '?', readlink '/proc/self/cwd', $kind, readlink '/proc/self/ns/mnt',
        scalar @arguments, @arguments, %ENV;
}

sub finish {
    my ($code) = @_;
    close $socket;
    ($writes, $attached) = ();
    my $error = write_output();
    write_all(*STDERR, "ssctl: output: not written: $error\n") if $error;
    exit($signalled // ($error && !$code ? $REFUSED : $code));
}

# Does what a frame asks for. Returns nothing while the command goes on in this process, and otherwise why it does not.
sub handle {
    my ($type, $payload) = @_;
    my @words = $type =~ /\A[GKY]\z/ ? split /\0/, $payload, -1 : ();
    if ($type eq 'O' || $type eq 'E') {
        if (!$attached) {
            push @output, [$type, $payload];
            return;
        }
        $streamed = 1;
        my $error = write_all($type eq 'O' ? *STDOUT : *STDERR, $payload);
        send_frame($error ? 'N' : 'A', $error);
    } elsif ($type eq 'M') {
        # This acts as "use filetest 'access'", which perl-base lacks: -w asks the kernel, so ACLs count.
        BEGIN { $^H |= 0x400000 }
        my $mode = (stat $payload)[2];
        send_frame(defined $mode ? ('A', $mode . (-w $payload ? ' w' : '')) : ('N', failure()));
    } elsif ($type eq 'G') {
        return 'own' if !send_file(@words);
    } elsif ($type eq 'K') {
        send_contents(scalar connect_to(@words[1, 2]), $words[0]);
    } elsif ($type eq 'I') {
        return 'input' if !send_input();
    } elsif ($type eq 'Y') {
        $trapped = 1;
        $SIG{$_} = sub { queue_frame('Y', $_[0]) } for grep { $SIG{$_} ne 'IGNORE' } @words;
    } elsif ($type eq 'Z' && $is_step) {
        serve_step(\%progress, unpack '(N/a)*', $payload);
    } elsif ($type eq 'W') {
        $writes = 1;
        send_frame('A', '');
    } elsif ($type eq 'T') {
        $attached = 1;
        release_start_lock() if $is_step;
        $streamed = grep { $_->[0] eq 'O' } @output;
        %progress ? splice @output : write_output();
    } elsif ($type ne 'P') {
        return 'gone' if $type eq 'closed' && $is_step;
        return $type eq 'silent' ? $type : $type eq 'D' && $payload eq 'user' ? 'user' : 'own';
    }
    return;
}

# Exits with the command, unless it can start over. Returns 'busy', 'gone' before a greeting, 'silent', 'input' if it should be
# sent again with all its input, or else where it should go: to the 'user' or to its 'own' JVM.
sub relay {
    ($socket, $received, $input_sent, $input_wanted, $signal_sent, $trapped, $attached, $writes, $streamed, @output) = (@_, '', 0);
    my ($type, $payload) = ('P');
    ($type, $payload) = next_frame(0) while $type eq 'P';
    return {B => 'busy', silent => 'silent'}->{$type} // 'gone' if $type ne 'H';
    # The service plans a step without the network.
    return 'user' if index $payload, join "\0", $jar =~ s{.*/}{}sr, (stat $jar)[7, 9], $is_step ? '' : readlink '/proc/self/ns/net';
    # Signals have the effect that they have on a JVM, in which srun first cancels its job.
    local @SIG{ qw(PIPE QUIT XFSZ), $is_step ? 'TTIN' : () } = ('IGNORE') x 4;
    my %numbers = (HUP => 1, INT => 2, TERM => 15);
    my @handled = grep { $SIG{$_} ne 'IGNORE' } keys %numbers;
    local @SIG{@handled} = (sub { $signalled //= 128 + $numbers{$_[0]}; exit $signalled if !$writes && !$attached }) x @handled;
    send_frame($is_step ? 'R' : 'Q', request());
    my $outcome;
    until ($outcome) {
        ($type, $payload) = next_frame(1);
        finish($payload) if $type eq 'X' || $signalled && $type eq 'closed';
        $outcome = handle($type, $payload);
    }
    exit $signalled if $signalled;
    return !$writes && !$streamed || $is_step && $outcome eq 'gone' ? $outcome : give_up();
}

sub give_up {
    push @output, ['E', 'ssctl: the process that ran this command stopped; ' . ($is_step ? "the step is cancelled\n"
        : $writes ? "the request may or may not have taken effect; squeue shows what runs\n" : "the output is incomplete\n")];
    return finish($writes || %progress ? $OUTCOME_UNKNOWN : $UNAVAILABLE);
}

# Runs the command on a connection that the argument opens. Returns as relay does, but never 'busy' or 'input'.
sub run_on {
    my ($open) = @_;
    while (1) {
        my $outcome = relay($open->() || return 'gone');
        close $socket;
        if ($outcome eq 'busy') {
            sleep 1;
        } elsif ($outcome ne 'input') {
            return $outcome;
        } elsif (collect_input(undef)) {
            return 'own';
        }
    }
    return;
}

# The service gets the environment and the files of its callers. It must run as the owner of the socket's directory, and
# that must be this user, or else somebody whom root has given the directory.
sub connect_to_service {
    my $path = $ENV{SSCTL_COMMANDS_SOCKET} // '/run/surestate-commands/socket';
    my ($directory) = $path =~ m{\A(/.+)/[^/]+\z}s or return;
    my (undef, undef, $mode, undef, $owner) = lstat $directory or return;
    return if !-d _ || $mode & 0022;
    for (my $depth = 0; $owner != $> && $directory =~ s{/[^/]*\z}{}; $depth++) {
        my (undef, undef, $above, undef, $keeper) = lstat "$directory/" or return;
        return if $keeper != 0 || $above & 0022 && !($depth > 0 && $above & 01000);
    }
    my $service = connect_to($path) or return;
    return (peer($service))[1] == $owner ? $service : ();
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

sub run_in_new_jvm {
    if (length $input || $input_ended) {
        # The child feeds what has been read already.
        my $parent = open my $again, '-|';
        if (defined $parent && !$parent) {
            write_all(*STDOUT, $input);
            exec 'cat' if !$input_ended;
            exit 0;
        }
        open STDIN, '<&', $again or exit 126;
        exec_launcher();
    }
    return exec_launcher();
}

sub exec_launcher {
    $ENV{SURESTATE_OWN_JVM} = 1;
    exec '/bin/sh', $launcher, @arguments or print {*STDERR} "ssctl: $launcher: $!\n";
    exit 126;
}

binmode $_ for *STDIN, *STDOUT, *STDERR;
# The service is asked for every command, since it also prints help and the version. A resident process is started only if needed.
my $outcome = $< != $> || !-e '/proc/self/ns/net' ? 'own' : $is_step ? plan_step() : preloads_networking() ? 'own' : run_on(\&connect_to_service);
if ($outcome ne 'own' && $place ne 'own') {
    require($launcher =~ s{/bin/[^/]*\z}{/lib/ssctl-resident.pl}r);
    do { run_in_resident_process($launcher, $jar) } while %progress && $resumptions_left--;
}
# A JVM would start such a step anew.
%progress ? give_up() : $is_step ? become_jvm() : run_in_new_jvm();
