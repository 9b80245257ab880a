# Walks the source of a data set with this process's rights, and says what each entry becomes in a copy. It opens each entry through its
# open directory and follows no link unchecked, so that no rename can lead it to a path that is refused. Functions die with a message.
package Launcher::SourceTree;
use strict;
use warnings;
use Fcntl qw(:mode O_DIRECTORY O_NOCTTY O_NOFOLLOW O_NONBLOCK O_RDONLY);
use Linux qw(AT_EMPTY_PATH AT_STATX_FORCE_SYNC AT_SYMLINK_NOFOLLOW O_PATH STATX_BASIC_STATS);
use Sandbox;
use Syscalls qw(number_of path_of);

use constant { PATH_BYTES_MAX => 4095, STATX => number_of('statx') };

# The settings are path, entries_max, depth_max and refused. That maps real paths to a reason, which is empty for one that is allowed
# below a refused one. The field "at" is the entry that the walk has reached, as a path below the top.
sub new {
    my ($class, %settings) = @_;
    return bless { %settings, at => '' }, $class;
}

sub open_in {
    my ($directory, $name, $flags, $mode) = @_;
    sysopen my $handle, path_of($directory) . "/$name", $flags | O_NOFOLLOW, $mode // 0 or die "$!\n";
    return $handle;
}

# Returns the fields of statx(2) for a name in a directory, or without one for the handle. Fresh ones are not from a client's cache.
sub status {
    my ($handle, $name, $fresh) = @_;
    my ($buffer, %status) = "\0" x 256;
    my $flags = AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH | ($fresh ? AT_STATX_FORCE_SYNC : 0);
    syscall(STATX, fileno $handle, "$name", $flags, STATX_BASIC_STATS, $buffer) == 0 or die "$!\n";
    @status{qw(names mode inode size blocks changed changed_ns modified modified_ns device)} =
        unpack 'x16 L x8 S x2 Q3 x40 (q L x4)2 x8 Q', $buffer;
    return \%status;
}

# Opens the file of an entry, and renews its status. Opening makes a client of NFS or of an object store ask its server.
sub open_file {
    my ($entry) = @_;
    my $file = open_in($entry->{parent}, $entry->{source}, O_RDONLY | O_NONBLOCK | O_NOCTTY);
    $entry->{status} = status($file, '', 'fresh');
    S_ISREG($entry->{status}{mode}) or changed();
    return $file;
}

sub changed {
    die "changed during the copy (expected: files that nobody writes any more)\n";
}

# Returns the longest key of a hash that is this path or lies above it. The root's path is empty.
sub nearest {
    my ($paths, $path) = @_;
    until (exists $paths->{$path}) {
        $path =~ s{/[^/]*\z}{} or return;
    }
    return $path;
}

# Follows the links of a path, and returns the fields of an entry that say where it leads.
sub resolve {
    my ($self, $path) = @_;
    my $target = eval { Sandbox::open_source($path) } // die "$!\n";
    my $real = (readlink path_of($target) // die "$!\n") =~ s{\A/\z}{}r;
    my $reason = $self->{refused}{ nearest($self->{refused}, $real) // '/' };
    die "$reason\n" if $reason;
    # A link into /proc can lead to the mounts of another process, where the same path means another file.
    my (undef, @names) = split m{/}, $real;
    my ($name, $parent) = (pop(@names) // '.', Sandbox::open_source('/'));
    $parent = open_in($parent, $_, O_PATH | O_DIRECTORY) for @names;
    my ($found, $wanted) = (status($parent, $name), status($target, ''));
    "@$found{qw(device inode)}" eq "@$wanted{qw(device inode)}"
        or die "replaced, or among the mounts of another process (expected: a file of the node)\n";
    die "a special file (expected: a file or a directory)\n" if !S_ISDIR($found->{mode}) && !S_ISREG($found->{mode});
    return (parent => $parent, source => $name, real => $real, status => $found, height => 0);
}

# Dies unless the top can be opened.
sub check {
    my ($self) = @_;
    my %top = $self->resolve($self->{path});
    return S_ISDIR($top{status}{mode}) ? open_in($top{parent}, "$top{source}/.", O_RDONLY | O_DIRECTORY) : open_file(\%top);
}

# Calls a function for each entry, in the order of their names. For a directory, it also gets a function that visits what is inside.
#
# An entry has its "name" and "path" in the copy, its "status", and a "kind": directory, file, special, link or hard. The last two have
# a "target", which for a hard link is the path of the first name. The top has an empty path, and a single file gets a top around it.
sub walk {
    my ($self, $visitor, $fresh) = @_;
    # The places map the real path of each directory that is copied whole to its path in the copy.
    @$self{qw(visitor fresh entries at places first_names)} = ($visitor, $fresh, 0, '', {}, {});
    my %top = ($self->resolve($self->{path}), name => 'data', path => '', depth => 0);
    $self->{top} = $top{real};
    return $self->visit(\%top) if S_ISDIR($top{status}{mode});
    my $name = $self->{path} =~ s{.*/}{}sr;
    my %around = (%top, kind => 'directory');
    return $visitor->(\%around, sub { $self->visit({ %top, name => $name, path => $name }) });
}

# The "height" of an entry counts the directories between it and the top, or the link out of the set that has led to it.
sub visit {
    my ($self, $entry) = @_;
    my ($path, $real) = @$entry{qw(path real)};
    $self->{at} = $path if $entry->{depth};
    die "$self->{refused}{$real}\n" if $self->{refused}{$real};
    $self->require_room(1);
    $self->{entries}++;
    length $path <= PATH_BYTES_MAX or die 'too long (expected: a path of at most ' . PATH_BYTES_MAX . " bytes in the data set)\n";
    my $status = $entry->{status} = status($entry->{parent}, $entry->{source}, $self->{fresh});
    my $type = S_IFMT($status->{mode});
    return $self->visit_link($entry) if $type == S_IFLNK;
    return $self->visit_directory($entry) if $type == S_IFDIR;
    return if $type == S_IFCHR || $type == S_IFBLK;
    my $key = $status->{names} > 1 ? "@$status{qw(device inode)}" : $real;
    $entry->{target} = $self->{first_names}{$key};
    $entry->{kind} = defined $entry->{target} ? 'hard' : $type == S_IFREG ? 'file' : 'special';
    $self->{first_names}{$key} //= $path if $status->{names} > 1 || !$entry->{height};
    return $self->{visitor}->($entry);
}

sub require_room {
    my ($self, $entries) = @_;
    $self->{entries} + $entries <= $self->{entries_max} or die "too many files (expected: at most $self->{entries_max})\n";
    return;
}

sub visit_directory {
    my ($self, $entry) = @_;
    my ($path, $real, $depth, $height) = @$entry{qw(path real depth height)};
    return $self->link_to($entry, $self->{places}{$real}) if exists $self->{places}{$real};
    $depth < $self->{depth_max} or die "too deep (expected: at most $self->{depth_max} directories)\n";
    $self->{places}{$real} = $path if !$height;
    my $directory = open_in($entry->{parent}, $entry->{source}, O_PATH | O_DIRECTORY);
    # The dot needs the right to enter the directory.
    opendir my $listing, path_of($directory) . '/.' or die "$!\n";
    my @names;
    while (1) {
        undef $!;
        my $name = readdir $listing // ($! ? die "$!\n" : last);
        $self->require_room(push @names, $name) if $name ne '.' && $name ne '..';
    }
    closedir $listing;
    my %inside = (parent => $directory, depth => $depth + 1, height => $height + 1);
    my $prefix = $depth ? "$path/" : '';
    $entry->{kind} = 'directory';
    return $self->{visitor}->($entry, sub {
        $self->visit({ %inside, name => $_, source => $_, path => "$prefix$_", real => "$real/$_" }) for sort @names;
        $self->{at} = $path;
    });
}

# A link keeps its text if that means the same in the copy. Any other is replaced by what it leads to, or by a link to that in the copy.
sub visit_link {
    my ($self, $entry) = @_;
    my $link = path_of($entry->{parent}) . "/$entry->{source}";
    my $text = readlink $link // die "$!\n";
    $entry->{height} or changed();
    my @steps = grep { length && $_ ne '.' } split m{/}, $text;
    my $climbs = grep { $_ eq '..' } @steps;
    if ($text !~ m{\A/} && $climbs < $entry->{height} && !grep { $_ ne '..' } @steps[ 0 .. $climbs - 1 ]) {
        return $self->{visitor}->({ %$entry, kind => 'link', target => $text });
    }
    -e $link or die $!{ENOENT} ? "a link out of the data set that leads nowhere (expected: a file there)\n" : "$!\n";
    my %target = $self->resolve($link);
    my $within = nearest($self->{places}, $target{real});
    return $self->link_to($entry, $self->{places}{$within} . substr $target{real}, length $within) if defined $within;
    index($self->{top}, "$target{real}/") != 0 or die "a link to a directory above the data set (expected: no loop of links)\n";
    return $self->visit({ %$entry, %target });
}

sub link_to {
    my ($self, $entry, $place) = @_;
    my $text = '../' x ($entry->{depth} - 1) . $place =~ s{\A/}{}r;
    return $self->{visitor}->({ %$entry, kind => 'link', target => length $text ? $text : '.' });
}

1;
