# Copies what the ranks print to their files, or to this process's streams, in whole lines with their labels.
package Step::Output;
use strict;
use warnings;
use Step::Files qw(append_file write_file);
use Step::Job qw(fail state_directory);
use Step::Process qw(READ_BYTES ready);
use Step::Protocol qw(COPY_BYTES_MAX OLDER_COPY_SUFFIX PRINTED_FILE STEP_OUTPUT_SUFFIX WATCH_VARIABLE);

use constant { FIRST_EXIT_POLL_SECONDS => 0.0005, UNFINISHED_BYTES_MAX => 1024, EINTR => 4, EIO => 5, EAGAIN => 11, EPIPE => 32 };
# A pseudo terminal holds at most so much, and this request of fcntl(2) tells how much a pipe does.
use constant { TERMINAL_BYTES => 1 << 17, F_GETPIPE_SZ => 1032 };

# A PMI server, if there is one, is served in the same wait and sees the ranks' errors. $on_stall is called about once a second
# while a reader takes nothing.
sub new {
    my ($class, $pmi, $plan, $on_stall) = @_;
    require Step::Pty if $plan->{unbuffered};
    return bless { pmi => $pmi, unbuffered => $plan->{unbuffered}, streams => [], printed_at => 0,
        on_stall => $on_stall, messages => [], exit_poll_seconds => 0 }, $class;
}

# Returns the pipe to which the rank writes its "output" or its "error".
sub open_stream {
    my ($self, $rank, $kind) = @_;
    my $to = $kind eq 'output' ? \*STDOUT : \*STDERR;
    # Unlike a label, a prefix is not written to files.
    my $label = $rank->{label}[0] // ($rank->{$kind} ? undef : $rank->{prefix}[0]);
    my ($path) = @{ $rank->{$kind} // [] };
    if (defined $path) {
        undef $to;
        open $to, '>>', $path or fail("$path: $!");
        push @{ $self->{files} }, [ $to, $path ];
    }
    my ($from, $end) = $self->{unbuffered} && $kind eq 'output' ? Step::Pty::open_pair() : ();
    if (!$from) {
        pipe $from, $end or fail("pipe: $!");
    }
    push @{ $self->{streams} }, [ $from, { from => $from, to => $to, label => $label // '', pending => '', kind => $kind, path => $path } ];
    return $end;
}

sub is_open {
    my ($self) = @_;
    return scalar @{ $self->{streams} };
}

# The agent does not see what goes to a rank's own file or to a pipe of the script, nor a line that is held back here. With a
# stall policy it reads a copy, in which a line that has grown is repeated. Otherwise a mark is enough.
sub show_to_agent {
    my ($self, $stream, $added) = @_;
    my $watch = $ENV{ +WATCH_VARIABLE } // return $self->mark_printed;
    my ($copy, $text) = ($watch . STEP_OUTPUT_SUFFIX, ($stream->{unfinished} // '') . $added);
    $stream->{unfinished} = substr($text, -1 * UNFINISHED_BYTES_MAX) =~ s/\A.*[\n\r]//sr;
    rename $copy, $copy . OLDER_COPY_SUFFIX if ((-s $copy) || 0) > COPY_BYTES_MAX;
    append_file($copy, length $stream->{unfinished} ? "$text\n" : $text) or $self->mark_printed;
    return;
}

sub mark_printed {
    my ($self) = @_;
    return if $self->{printed_at} == time;
    $self->{printed_at} = time;
    my $mark = state_directory() . '/' . PRINTED_FILE;
    utime undef, undef, $mark or write_file($mark);
    return;
}

# Waits for a full pipe even if it has O_NONBLOCK, as Node.js leaves its pipes. Returns false if it had to drop text.
sub write_all {
    my ($self, $to, $text) = @_;
    local $self->{is_writing} = 1;
    local $SIG{ALRM} = sub { };
    while (length $text) {
        alarm 1;
        my $written = syswrite $to, $text;
        alarm 0;
        return 0 if !defined $written && $! != EAGAIN && $! != EINTR;
        ready(write => 1, [$to]) if !defined $written && $! == EAGAIN;
        substr $text, 0, $written // 0, '';
        $self->{on_stall}->() if length $text;
    }
    return 1;
}

# Prints messages of this process. Those that come up during a write wait for the next call.
sub print_message {
    my ($self, @texts) = @_;
    push @{ $self->{messages} }, @texts;
    # Perl turns off the handler of warnings while that runs.
    local $SIG{__WARN__} = sub { push @{ $self->{messages} }, @_ };
    $self->write_all(\*STDERR, shift @{ $self->{messages} }) while @{ $self->{messages} } && !$self->{is_writing};
    return;
}

# Reports the error in $! once for each file.
sub report_unwritten {
    my ($self, $name) = @_;
    warn "srun: error: $ENV{SURESTATE_NODE}: cannot write the output file $name: $!\n" if !$self->{unwritten}{$name}++;
    return;
}

# Writes whole lines, so that ranks do not garble each other's. With $all, or for srun --unbuffered, it also writes the rest.
sub emit {
    my ($self, $stream, $all) = @_;
    my $length = $stream->{pending} =~ /.*[\n\r]/s ? $+[0] : 0;
    $length = length $stream->{pending} if $all || $self->{unbuffered} || length($stream->{pending}) - $length >= READ_BYTES;
    my $text = substr $stream->{pending}, 0, $length, '';
    $text = "\n" if $all && !length $text && $stream->{in_line};
    return if !length $text;
    if (length $stream->{label}) {
        $text =~ s/^/$stream->{label}/mg;
        substr $text, 0, length $stream->{label}, '' if $stream->{in_line};
        $text =~ s/(?<![\n\r])\z/\n/ if $all || !$self->{unbuffered};
        $stream->{in_line} = $text !~ /[\n\r]\z/;
    }
    return if $self->write_all($stream->{to}, $text);
    # A reader that has gone from a pipe or a terminal wants no more.
    $self->report_unwritten($stream->{path} // "of standard $stream->{kind}") if $! != EPIPE && ($! != EIO || -f $stream->{to});
    return;
}

# A rank closes its streams a moment before its exit code is there, so the waits are short at first once all are closed.
sub next_wait {
    my ($self, $seconds) = @_;
    if ($self->is_open) {
        $self->{exit_poll_seconds} = 0;
        return $seconds;
    }
    my $doubled = 2 * $self->{exit_poll_seconds} + FIRST_EXIT_POLL_SECONDS;
    return $self->{exit_poll_seconds} = $doubled < $seconds / 4 ? $doubled : $seconds / 4;
}

# Waits at most so long for output and PMI requests, and handles what has come.
sub copy {
    my ($self, $seconds_max) = @_;
    my @ready = do {
        # The end of a rank ends the wait, also if a daemon keeps its streams open.
        local $SIG{CHLD} = sub { };
        ready(read => $self->next_wait($seconds_max), @{ $self->{streams} }, $self->{pmi} ? $self->{pmi}->sockets : ());
    };
    ref $_ eq 'CODE' ? $_->() : $self->copy_stream($_) for map { $_->[1] } @ready;
    $self->print_message;
    return;
}

# Returns how many bytes it has read.
sub copy_stream {
    my ($self, $stream) = @_;
    my $read = sysread $stream->{from}, $stream->{pending}, READ_BYTES, length $stream->{pending};
    $self->show_to_agent($stream, substr $stream->{pending}, -$read) if $read;
    $self->{pmi}->read_errors($stream->{pending}) if $self->{pmi} && $stream->{kind} eq 'error';
    $self->emit($stream, !$read);
    $self->{streams} = [ grep { $_->[1] != $stream } @{ $self->{streams} } ] if !$read;
    return $read;
}

# Copies as much as each pipe can hold, because a daemon of a rank may write for ever. Returns whether all output could be written.
sub finish {
    my ($self) = @_;
    $self->copy(0);
    for my $stream (map { $_->[1] } @{ $self->{streams} }) {
        my $bytes = fcntl($stream->{from}, F_GETPIPE_SZ, 0) || TERMINAL_BYTES;
        $bytes -= $self->copy_stream($stream) || $bytes while $bytes > 0 && ready(read => 0, [ $stream->{from} ]);
        $self->emit($stream, 1);
    }
    $self->print_message;
    # NFS may report a full quota only now.
    close $_->[0] or $self->report_unwritten($_->[1]) for @{ delete $self->{files} // [] };
    return !$self->{unwritten};
}

1;
