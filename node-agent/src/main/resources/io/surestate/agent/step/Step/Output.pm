# Copies what the ranks print to their files, or to this process's streams, in whole lines with their labels.
package Step::Output;
use strict;
use warnings;
use IO::Handle;
use IO::Select;
use Step::Files qw(append_file touch);
use Step::Job qw(fail state_directory);
use Step::Process qw(READ_BYTES pause);
use Step::Protocol qw(COPY_BYTES_MAX OLDER_COPY_SUFFIX PRINTED_FILE STEP_OUTPUT_SUFFIX WATCH_VARIABLE);
use Step::SlurmMode ();

use constant { FIRST_EXIT_POLL_SECONDS => 0.0005, UNFINISHED_BYTES_MAX => 1024, EINTR => 4, EIO => 5, EAGAIN => 11, EPIPE => 32 };
# So many reads empty a pseudo terminal.
use constant TERMINAL_READS => 32;

# A PMI server, if there is one, is served in the same wait and sees the ranks' errors.
sub new {
    my ($class, $pmi, $unbuffered) = @_;
    my $on_terminal = $unbuffered && Step::SlurmMode::unbuffers_through_terminal();
    require Step::Pty if $on_terminal;
    return bless { pmi => $pmi, unbuffered => $unbuffered, on_terminal => $on_terminal, streams => IO::Select->new, printed_at => 0,
        exit_poll_seconds => 0 }, $class;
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
    binmode $to;
    my ($from, $end) = $self->{on_terminal} && $kind eq 'output' ? Step::Pty::open_pair() : ();
    if (!$from) {
        pipe $from, $end or fail("pipe: $!");
    }
    $self->{streams}->add([ $from, { from => $from, to => $to, label => $label // '', pending => '', kind => $kind, path => $path } ]);
    return $end;
}

sub is_open {
    my ($self) = @_;
    return $self->{streams}->count > 0;
}

# The agent does not see what goes to a rank's own file or to a pipe of the script, nor a line that is held back here. With a
# stall policy it reads a copy, in which a line that has grown is repeated. Otherwise a mark is enough.
sub show_to_agent {
    my ($self, $stream, $added) = @_;
    my $watch = $ENV{ +WATCH_VARIABLE } // return $self->mark_printed;
    my ($copy, $text) = ($watch . STEP_OUTPUT_SUFFIX, ($stream->{unfinished} // '') . $added);
    my $whole = 1 + max(rindex($text, "\n"), rindex $text, "\r");
    $stream->{unfinished} = substr $text, max($whole, length($text) - UNFINISHED_BYTES_MAX);
    rename $copy, $copy . OLDER_COPY_SUFFIX if ((-s $copy) || 0) > COPY_BYTES_MAX;
    append_file($copy, length $stream->{unfinished} ? "$text\n" : $text) or $self->mark_printed;
    return;
}

sub max {
    my ($one, $other) = @_;
    return $one > $other ? $one : $other;
}

sub mark_printed {
    my ($self) = @_;
    return if $self->{printed_at} == time;
    $self->{printed_at} = time;
    my $mark = state_directory() . '/' . PRINTED_FILE;
    utime undef, undef, $mark or touch($mark);
    return;
}

# Waits for a full pipe even if it has O_NONBLOCK, as Node.js leaves its pipes. Returns false if it had to drop text.
sub write_all {
    my ($to, $text) = @_;
    while (length $text) {
        my $written = syswrite $to, $text;
        return 0 if !defined $written && $! != EAGAIN && $! != EINTR;
        IO::Select->new($to)->can_write if !defined $written;
        substr $text, 0, $written // 0, '';
    }
    return 1;
}

# Reports the error in $! once for each file.
sub report_unwritten {
    my ($self, $name) = @_;
    warn "srun: error: $ENV{SURESTATE_NODE}: cannot write the output file $name: $!\n" if !$self->{unwritten}{$name}++;
    return;
}

sub has_lost_output {
    my ($self) = @_;
    return !!$self->{unwritten};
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
    return if write_all($stream->{to}, $text);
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
    my ($streams, $pmi) = @{$self}{qw(streams pmi)};
    my $sources = $pmi ? IO::Select->new($streams->handles, $pmi->sockets) : $streams;
    my $seconds = $self->next_wait($seconds_max);
    pause($seconds) if !$sources->count;
    for my $source ($sources->can_read($seconds)) {
        my $stream = $source->[1];
        if (ref $stream eq 'CODE') {
            $stream->();
            next;
        }
        my $read = sysread $stream->{from}, $stream->{pending}, READ_BYTES, length $stream->{pending};
        $self->show_to_agent($stream, substr $stream->{pending}, -$read) if $read;
        $pmi->read_errors($stream->{pending}) if $pmi && $stream->{kind} eq 'error';
        $self->emit($stream, !$read);
        $streams->remove($source) if !$read;
    }
    return;
}

# One read empties a pipe. This does not wait for its end, because daemons that a rank left behind may keep it open.
sub finish {
    my ($self) = @_;
    $self->copy(0);
    for (1 .. ($self->{on_terminal} ? TERMINAL_READS : 0)) {
        $self->copy(0) if $self->{streams}->can_read(0);
    }
    $self->emit($_->[1], 1) for $self->{streams}->handles;
    # NFS may report a full quota only now.
    close $_->[0] or $self->report_unwritten($_->[1]) for @{ delete $self->{files} // [] };
    return;
}

1;
