# The task of a simple step on another node, which the job's step relay starts. Step::RunningStep calls these methods, as it does
# those of Step::LocalTask. The Java class RelayedStep describes the request and the frames.
package Step::RemoteTask;
use strict;
use warnings;
use Fcntl qw(SEEK_CUR);
use Step::Files qw(slurp);
use Step::Job qw(log_step step_directory);
use Step::Park ();
use Step::Process qw(READ_BYTES);
use Step::Protocol qw(PLAN_FILE RELAY_ERROR RELAY_EXIT RELAY_STOP SIGNAL_BASE STOP_FILE);
use Step::Relay ();
use Syscalls qw(number_of);

use constant { MSG_NOSIGNAL => 0x4000, POLLHUP => 0x10, HEADER_BYTES => 5, RECONNECTIONS_MAX => 3, BROKEN_PIPE => SIGNAL_BASE + 13 };
# srun waits so long for the writer of its input to finish, and for more output before it parks.
use constant LINGER_SECONDS => 0.02;

my @KEPT = qw(reconnections output_closed);

# Returns whether all of srun's input is there and is short. Only ssctl streams an input.
sub has_whole_input {
    return 1 if (readlink('/proc/self/fd/0') // '') eq '/dev/null';
    return (-s _ || 0) - (sysseek(STDIN, 0, SEEK_CUR) // return 0) <= READ_BYTES if -f STDIN;
    return 0 if !-p _;
    my ($events, $timeout) = (pack('i s s', 0, 0, 0), pack 'q q', 0, LINGER_SECONDS * 1e9);
    syscall Syscalls::number_of('ppoll'), $events, 1, $timeout, 0, 0;
    return (unpack 'x6 s', $events) & POLLHUP;
}

# Consumes the input, and returns what is stored in the place of the step's plan.
sub request {
    my ($number, $node, $plan) = @_;
    my $input = '';
    1 while sysread STDIN, $input, READ_BYTES, length $input;
    return pack 'N N (N/a*)3', $number, $node, slurp('/proc/self/limits') // '', $plan, $input;
}

sub new {
    my ($class, $id, $relay) = @_;
    return bless { id => $id, relay => $relay, reconnections => 0 }, $class;
}

sub resume {
    my ($class, $id) = @_;
    return bless { id => $id, relay => Step::Park::file('relay'), has_asked => 1, map { $_ => Step::Park::value($_) } @KEPT }, $class;
}

sub start {
    my ($self) = @_;
    my $request = slurp(step_directory($self->{id}) . '/' . PLAN_FILE) // '';
    while (length $request) {
        my $sent = send $self->{relay}, $request, MSG_NOSIGNAL;
        last if !defined $sent && !$!{EINTR};
        substr $request, 0, $sent // 0, '';
    }
    $self->{has_asked} = 1;
    $self->notify_of_stop if $self->{output_closed} || -e step_directory($self->{id}) . '/' . STOP_FILE;
    return;
}

sub notify_of_stop {
    my ($self) = @_;
    send $self->{relay}, RELAY_STOP, MSG_NOSIGNAL if $self->{has_asked};
    return;
}

# Returns nothing if the relay is gone.
sub receive {
    my ($self, $bytes) = @_;
    my $data = '';
    while (length $data < $bytes) {
        my $count = sysread $self->{relay}, $data, $bytes - length $data, length $data;
        return if defined $count ? !$count : !$!{EINTR};
    }
    return $data;
}

# Returns false if the stream takes no more.
sub write_all {
    my ($stream, $data) = @_;
    local $SIG{PIPE} = 'IGNORE';
    while (length $data) {
        my $written = syswrite $stream, $data;
        return 0 if !defined $written && !$!{EINTR} && !$!{EAGAIN};
        substr $data, 0, $written // 0, '';
        vec(my $writable = '', fileno $stream, 1) = 1;
        select undef, $writable, undef, undef if length $data;
    }
    return 1;
}

# The task has outlived a relay that was killed, and another one attaches to it. Returns an exit code if none does.
sub reconnect {
    my ($self) = @_;
    $self->{has_asked} = 0;
    my $relay = $self->{reconnections}++ < RECONNECTIONS_MAX && Step::Relay::connection($ENV{SSCTL} // 'ssctl');
    if (!$relay) {
        warn "srun: the job's step relay has failed, and the task may still be running\n";
        return 1;
    }
    $self->{relay} = $relay;
    $self->start;
    return;
}

# Handles one frame. Returns the exit code, or undef while the task runs.
sub copy_frame {
    my ($self) = @_;
    my ($type, $length) = unpack 'a N', $self->receive(HEADER_BYTES) // return $self->reconnect;
    my $payload = $self->receive($length) // return $self->reconnect;
    return $self->{output_closed} ? BROKEN_PIPE : $payload if $type eq RELAY_EXIT;
    return if $self->{output_closed} || write_all($type eq RELAY_ERROR ? \*STDERR : \*STDOUT, $payload);
    $self->{output_closed} = 1;
    log_step(cancel => $self->{id} =~ s/.*[.]//r);
    $self->notify_of_stop;
    return;
}

sub poll {
    my ($self) = @_;
    my $code;
    until (defined $code) {
        vec(my $readable = '', fileno $self->{relay}, 1) = 1;
        last if select($readable, undef, undef, LINGER_SECONDS) <= 0;
        $code = $self->copy_frame;
    }
    return $code;
}

sub await_end {
    my ($self) = @_;
    my $code;
    $code = $self->copy_frame until defined $code;
    return $code;
}

sub parked_state {
    my ($self) = @_;
    return ({ map { $_ => $self->{$_} } @KEPT }, { relay => $self->{relay} });
}

# An srun of 0.4.0 would otherwise take the step's number again; see the Java class StepJournal.
sub keeps_directory { return 1 }

1;
