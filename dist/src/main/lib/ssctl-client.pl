# Passes a command line of ssctl to the user's resident process, or else runs it in a new JVM.
# Usage: perl -t -C0 ssctl-client.pl JAVA OPTION... -cp JAR MAIN ARGUMENT...
# The frames are described in io.surestate.cli.resident.Frames. Needs only perl-base.
use strict;

# Of Linux on x86-64 and ARM64. Loading the module Socket takes longer than all the rest of this script.
my ($AF_UNIX, $SOCK_STREAM, $SOL_SOCKET, $SO_PEERCRED, $SO_SNDTIMEO, $EINTR, $PIPE_BUF) = (1, 1, 1, 17, 21, 4, 4096);
my $OUTCOME_UNKNOWN = 4;
my $UNAVAILABLE = 3;
# Seconds without an answer to a ping: while a new JVM can take over, and after that.
my $PATIENCE = 2;
my $PATIENCE_COMMITTED = 15;

my ($java, @words) = @ARGV;
my ($class_path) = grep { $words[$_] eq '-cp' } 0 .. $#words;
my ($jar, undef, @arguments) = @words[$class_path + 1 .. $#words];

# The launcher set this to keep Perl from warning of a locale that is not installed.
my $badlang = delete $ENV{SURESTATE_CALLER_BADLANG};
if (defined $badlang) { $ENV{PERL_BADLANG} = $badlang } else { delete $ENV{PERL_BADLANG} }

sub contents {
    my ($path) = @_;
    open my $file, '<', $path or return '';
    local $/;
    return scalar <$file>;
}

# Everything that a command takes from its JVM and not from its request. Callers that differ in it share no process.
sub context {
    return join "\0", $java, $jar,
        (map { (stat)[0, 1, 7, 9] } $java, $jar, '/etc/localtime'), (stat '/')[0, 1],
        (map { readlink "/proc/self/ns/$_" } qw(mnt net pid user uts)),
        contents('/proc/self/status') =~ /^((?:Uid|Gid|Groups|CapEff|NoNewPrivs|Seccomp\w*):.*)/mg,
        contents('/proc/self/attr/current'),
        (map { ($_, $ENV{$_}) } sort grep { /^(?:TZ|LANG|LC_.*)$/ } keys %ENV);
}

# FNV-1a, since perl-base has no digests.
sub hash {
    my ($text) = @_;
    use integer;
    my $hash = -3750763034362895579;
    $hash = ($hash ^ $_) * 1099511628211 for unpack 'C*', $text;
    return sprintf '%016x', $hash;
}

# Returns nothing unless the socket's directory is private to this user.
sub socket_path {
    my $runtime = $ENV{XDG_RUNTIME_DIR};
    my $directory = $runtime =~ m{^/[ -~]{1,64}\z} && -d $runtime && -o _ ? "$runtime/ssctl" : "/tmp/ssctl-$>";
    mkdir $directory, 0700;
    my (undef, undef, $mode, undef, $owner) = lstat $directory or return;
    return if !-d _ || $owner != $> || $mode & 0077 || $< != $> || readlink('/proc/self') != $$;
    return "$directory/" . hash(context());
}

sub connect_to {
    my ($path) = @_;
    socket my $socket, $AF_UNIX, $SOCK_STREAM, 0 or return;
    binmode $socket;
    setsockopt $socket, $SOL_SOCKET, $SO_SNDTIMEO, pack 'l!l!', $PATIENCE, 0;
    connect $socket, pack('S Z108', $AF_UNIX, $path) or return;
    my (undef, $user) = unpack 'iI', getsockopt $socket, $SOL_SOCKET, $SO_PEERCRED;
    return $user == $> ? $socket : ();
}

# The exit code, once a signal has come.
my $signalled;

sub is_writable {
    my ($handle) = @_;
    vec(my $wanted = '', fileno $handle, 1) = 1;
    return select(undef, $wanted, undef, 0) > 0;
}

# Returns the error, if any. After a signal, what a standard stream does not take at once is dropped.
sub write_all {
    my ($handle, $bytes) = @_;
    while (length $bytes) {
        return '' if $signalled && fileno $handle <= 2 && !is_writable($handle);
        my $written = syswrite $handle, $bytes, $signalled ? $PIPE_BUF : length $bytes;
        return "$!" if !defined $written && $! != $EINTR;
        substr $bytes, 0, $written, '';
    }
    return '';
}

sub send_frame {
    my ($socket, $type, $payload) = @_;
    return write_all($socket, pack 'a N/a*', $type, $payload);
}

my ($received, $input_wanted, $signal_sent) = ('');

# The alarm ends a read whose data another process has taken meanwhile.
sub send_input {
    my ($socket) = @_;
    local $SIG{ALRM} = sub { };
    alarm 1;
    my $length = sysread STDIN, my $data, 65536;
    alarm 0;
    return if !defined $length && $! == $EINTR;
    $input_wanted = 0;
    return send_frame($socket, defined $length ? ('I', $data) : ('F', "$!"));
}

# Returns the type and the payload; the type is 'closed' or 'silent' if no frame comes.
sub next_frame {
    my ($socket, $patience) = @_;
    my $silence = 0;
    until (length $received >= 5 && length $received >= 5 + unpack 'x N', $received) {
        send_frame($socket, 'S', '') if $signalled && !$signal_sent++;
        my $ready = '';
        vec($ready, $_, 1) = 1 for fileno $socket, $input_wanted ? 0 : ();
        my $count = select $ready, undef, undef, 1;
        if ($count > 0) {
            send_input($socket) if vec $ready, 0, 1;
            sysread $socket, $received, 65536, length $received or return 'closed' if vec $ready, fileno $socket, 1;
        } elsif ($count == 0) {
            return 'silent' if ++$silence > $patience;
            send_frame($socket, 'P', '');
        }
    }
    my ($type, $payload) = unpack 'a N/a*', $received;
    substr $received, 0, 5 + length $payload, '';
    return ($type, $payload);
}

# Exits with the command, unless a new JVM can still run it. Returns why no frame came.
sub relay {
    my ($socket) = @_;
    my ($writes, $printed);
    # Signals have the effect that they have on a JVM, in which srun first cancels its job.
    local @SIG{qw(PIPE QUIT XFSZ)} = ('IGNORE') x 3;
    my %numbers = (HUP => 1, INT => 2, TERM => 15);
    my @handled = grep { $SIG{$_} ne 'IGNORE' } keys %numbers;
    local @SIG{@handled} = (sub { $signalled //= 128 + $numbers{$_[0]}; exit $signalled if !$writes }) x @handled;
    binmode $_ for *STDIN, *STDOUT, *STDERR;
    send_frame($socket, 'Q', join "\0", $$, scalar @arguments, @arguments, %ENV);
    while (1) {
        my ($type, $payload) = next_frame($socket, $writes || $printed ? $PATIENCE_COMMITTED : $PATIENCE);
        exit($signalled // $payload) if $type eq 'X' || $signalled && $type eq 'closed';
        if ($type eq 'R' || $type eq 'W') {
            $writes = $type eq 'W';
            send_frame($socket, 'A', '');
        } elsif ($type eq 'O' || $type eq 'E') {
            $printed = 1;
            send_frame($socket, 'A', write_all($type eq 'O' ? *STDOUT : *STDERR, $payload));
        } elsif ($type eq 'I') {
            $input_wanted = 1;
        } elsif ($type ne 'P') {
            return $type if !$writes && !$printed;
            write_all(*STDERR, 'ssctl: the resident process stopped during this command; '
                . ($writes ? "the request may or may not have taken effect; squeue shows what runs\n" : "the output is incomplete\n"));
            exit($writes ? $OUTCOME_UNKNOWN : $UNAVAILABLE);
        }
    }
    return;
}

if (my $path = socket_path()) {
    my $socket = connect_to($path);
    unshift @words, "-Dsurestate.resident.socket=$path" if !$socket || relay($socket) eq 'silent';
}
exec {$java} $java, @words or print {*STDERR} "ssctl: $java: $!\n";
exit 126;
