# The streamed input of a step, which is a directory of numbered chunks. The mode feed puts each chunk there, and a pump
# takes it and copies it to the ranks. An empty chunk is the last.
package Step::Input;
use strict;
use warnings;
use Fcntl qw(F_SETFL O_NONBLOCK);
use Step::Files qw(write_file);
use Step::Process qw(POLL_SECONDS READ_BYTES ready);
use Step::Protocol qw(INPUT_SUFFIX);

# The input may run this far ahead of the rank that has read least.
use constant AHEAD_BYTES => 16 << 20;
use constant { CHUNK_POLL_SECONDS => POLL_SECONDS / 4, CLOSED_FILE => 'closed' };

sub new {
    my ($class, $directory) = @_;
    return bless { chunks => $directory->path . INPUT_SUFFIX }, $class;
}

# Copies the chunks to each of these pipes, until they have all of the input or are closed.
sub pump {
    my ($self, @pipes) = @_;
    my $chunks = $self->{chunks};
    local $SIG{PIPE} = 'IGNORE';
    mkdir $chunks, 0700;
    fcntl $_, F_SETFL, O_NONBLOCK for @pipes;
    my @readers = map { { to => $_, at => 0 } } @pipes;
    my ($buffer, $next, $ended) = ('', 0, 0);
    while (@readers && -d $chunks) {
        # The chunk before is there again if its call was repeated.
        unlink "$chunks/" . ($next - 1);
        if (!$ended && length $buffer < AHEAD_BYTES && open my $chunk, '<', "$chunks/$next") {
            $ended = !read $chunk, $buffer, -s $chunk, length $buffer;
            unlink "$chunks/" . $next++;
        }
        write_ahead(\$buffer, @readers);
        close $_->{to} for grep { $_->{closed} || $ended && $_->{at} == length $buffer } @readers;
        @readers = grep { defined fileno $_->{to} } @readers;
        my ($least) = sort { $a <=> $b } map { $_->{at} } @readers or last;
        substr $buffer, 0, $least, '';
        $_->{at} -= $least for @readers;
    }
    $self->mark_closed;
    return;
}

# Gives each reader as much of the buffer as its pipe takes.
sub write_ahead {
    my ($buffer, @readers) = @_;
    my @behind = map { [ $_->{to}, $_ ] } grep { $_->{at} < length ${$buffer} } @readers;
    for my $reader (map { $_->[1] } ready(write => CHUNK_POLL_SECONDS, @behind)) {
        my $written = syswrite $reader->{to}, ${$buffer}, READ_BYTES, $reader->{at};
        $reader->{at} += $written // 0;
        $reader->{closed} = !defined $written && $!{EPIPE};
    }
    return;
}

# Tells the mode feed that nobody takes further chunks.
sub mark_closed {
    my ($self) = @_;
    mkdir $self->{chunks}, 0700;
    write_file("$self->{chunks}/" . CLOSED_FILE);
    return;
}

1;
