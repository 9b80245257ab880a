#!/usr/bin/env -S PERL_SKIP_LOCALE_INIT=ssctl /usr/bin/perl -tXC0
# Passes a command line of ssctl to the host's command service or to the user's resident process, or else runs it in a new JVM.
# Usage: ssctl-client.pl PLACE ARGUMENT..., with the command's place in command-table, or "step" from ssctl-srun.pl. Slurm's short
# commands are links to this file. It needs only perl-base, and io.surestate.cli.resident.Frames describes its frames.
use v5.12;

# These are the values of Linux on x86-64 and ARM64. Loading the module Socket takes longer than all the rest of this script.
our ($AF_UNIX, $SOCK_STREAM, $SOL_SOCKET, $SO_PEERCRED, $SO_RCVTIMEO, $SO_SNDTIMEO) = (1, 1, 1, 17, 20, 21);
our ($EINTR, $EAGAIN, $EPIPE, $ETIMEDOUT, $PIPE_BUF, $F_GETFL, $O_ACCMODE, $REFUSED) = (4, 11, 32, 110, 4096, 3, 3, 1);
# The client waits this many seconds for a frame. A slow process gets long, because a new JVM would be slower still and add load.
our $PATIENCE = 120;
# A step that has begun looks so many more times for another resident process.
my $resumptions_left = 30;

# Perl has opened its own files in the places of closed standard descriptors.
open STDIN, '<', '/dev/null' if "@{[ (stat STDIN)[0, 1] ]}" eq "@{[ (stat __FILE__)[0, 1] ]}";
open $_, '>', '/dev/null' for grep { !(fcntl($_, $F_GETFL, 0) & $O_ACCMODE) } *STDOUT, *STDERR;
our $home = $ENV{SURESTATE_HOME} = do { open my $self, '<', __FILE__; readlink('/proc/self/fd/' . fileno $self) // __FILE__ } =~ s{(/[^/]+){2}\z}{}r;
my $jar = do { opendir my $names, "$home/lib"; "$home/lib/" . (sort grep { /\Asurestate-cli-.*[.]jar\z/ } readdir $names)[-1] };
our $is_link = __FILE__ !~ /[.]pl\z/;
our ($place, @arguments) = ($is_link ? ('service', 'slurm', __FILE__ =~ s{.*/}{}sr) : (), @ARGV);
our $is_step = $place eq 'step';

# This keeps Perl from loading the locale, which takes time and may not be installed.
delete $ENV{PERL_SKIP_LOCALE_INIT} if $ENV{PERL_SKIP_LOCALE_INIT} eq 'ssctl';
delete @ENV{ grep { /\ASURESTATE_CALLER_/ } keys %ENV } if $is_link;

# These hold the input that a command gets again if it starts over or is resumed, and what a step has recorded for that.
our ($input, $input_ended, %progress) = ('', 0);
# This holds the exit code, once a signal has come.
our $signalled;
# These are the frames of signal handlers, which must not interrupt another. One that cannot be sent is kept for the next process.
our @queued;
# These belong to the current connection. Output is kept until the command ends or attaches, so that a slow reader holds up no process.
our ($socket, $received, $input_sent, $input_wanted, $signal_sent, $trapped, $attached, $writes, $streamed, @output);

# Compiling takes longer than a short command runs, so the functions that it does not need are loaded at their first call.
sub AUTOLOAD {
    require "$home/lib/ssctl-on-demand.pl";
    goto &{ __PACKAGE__->can(our $AUTOLOAD) };
}

sub contents {
    my ($path) = @_;
    open my $file, '<:raw', $path or return '';
    local $/;
    return scalar <$file>;
}

sub connect_to {
    my ($path, $seconds) = @_;
    socket my $new, $AF_UNIX, $SOCK_STREAM, 0 or return;
    setsockopt $new, $SOL_SOCKET, $_, pack 'l!l!', $seconds // $PATIENCE, 0 for $SO_SNDTIMEO, $SO_RCVTIMEO;
    return connect($new, pack 'S Z108', $AF_UNIX, $path) ? $new : ();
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
    my ($name, $directory) = (getpwuid $>)[0, 7];
    my $kind = !((lstat '/proc/self/fd/0')[2] & 0400) ? 'WRITE_ONLY'
        : readlink('/proc/self/fd/0') =~ m{\A/dev/(?:pts/|tty)} ? 'TERMINAL' : 'OTHER';
    return join "\0", $>, $name // '?', $directory // '?', readlink '/proc/self/cwd', $kind, readlink '/proc/self/ns/mnt',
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
        $SIG{$_} = sub { push @queued, ['Y', $_[0]] } for grep { $SIG{$_} ne 'IGNORE' } @words;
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

binmode $_ for *STDIN, *STDOUT, *STDERR;
# For a link, only the launcher obeys these settings, reports a directory that is gone, and saves the variables that are not UTF-8.
my $variables = $is_link ? join "\0", %ENV : '';
exec '/bin/sh', "$home/bin/ssctl", @arguments if $is_link && (($ENV{SSCTL_RESIDENT} // 1) . $ENV{SSCTL_OPTS} . $ENV{SSCTL_MAIN} ne '1'
    || !-d readlink '/proc/self/cwd' || !utf8::decode($variables) || $variables =~ /[^\0-\x{D7FF}\x{E000}-\x{10FFFF}]/);
require "$home/lib/ssctl-on-demand.pl" if $place ne 'service';
# The service is asked for every command, since it also prints help and the version. A resident process is started only if needed.
my $outcome = $< != $> || !-e '/proc/self/ns/net' ? 'own' : $is_step ? plan_step()
    : $ENV{LD_PRELOAD} && preloads_networking() ? 'own' : run_on(\&connect_to_service);
if ($outcome ne 'own' && $place ne 'own') {
    require "$home/lib/ssctl-resident.pl";
    do { run_in_resident_process($jar) } while %progress && $resumptions_left--;
}
# A JVM would start such a step anew.
%progress ? give_up() : $is_step ? become_jvm() : run_in_new_jvm();
