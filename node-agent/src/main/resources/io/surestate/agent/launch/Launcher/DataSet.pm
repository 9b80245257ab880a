# Copies one data set. It reads with an account's rights and writes with the agent's, so the account can never change the copy. Only the
# effective ids change, so it cannot signal or trace this process either. A file system that hangs holds only this process.
#
# Standard input has fields that end with a NUL: "check" or "copy", the account's ids, the path, the most entries, the greatest depth,
# and pairs of a real path and why it is refused, up to an empty field. Standard output has these lines:
#   need BYTES FILES    The copy takes so much. The answer is the empty directory for it. If the source proves larger, the line comes
#                       again, and the answer is the bytes and the files that it may take now.
#   copied BYTES FILES  So much is written.
#   done BYTES FILES    The copy is complete, and takes so much.
#   error               A message follows, up to the end.
package Launcher::DataSet;
use strict;
use warnings;
use Fcntl qw(:mode O_CREAT O_DIRECTORY O_EXCL O_RDONLY O_RDWR O_WRONLY SEEK_SET);
use Linux qw(AT_SYMLINK_NOFOLLOW FUSE_SUPER_MAGIC SEEK_DATA SEEK_HOLE UTIME_OMIT);
use List::Util qw(max min);
use Launcher::SourceTree;
use Sandbox;
use Syscalls qw(number_of open_path path_of);

use constant { BLOCK => 4096, BUFFER => 1 << 20, PART => 16 << 20, SMALL_HOLES => 64 << 10, SHOWN_BYTES => 100 };
use constant { map { uc($_) => number_of($_) } qw(linkat mknodat sendfile setresuid setxattr statfs utimensat) };

# A file can claim nearly any size, and the agent adds sizes up.
use constant SIZE_MAX => 1 << 56;

# The clock of a file server may be behind by so much.
use constant SKEW_SECONDS_MAX => 600;

my ($agent, $account, %granted, %is_fuse);
my %used = (bytes => 0, files => 0);
my ($copied, $unreported, $settled) = (0, 0, 0);

sub field {
    my $field = readline STDIN;
    chomp($field //= '') or exit 1;
    return $field;
}

# This process ends with its agent, since nobody reads its lines any more.
sub tell_agent {
    my ($line) = @_;
    print "$line\n" or exit 1;
    return;
}

sub advance {
    my ($bytes) = @_;
    $copied += $bytes;
    return if ($unreported += $bytes + BLOCK) < PART;
    $unreported = 0;
    return tell_agent("copied $copied $used{files}");
}

sub claim {
    my ($bytes, $files) = @_;
    $used{bytes} += $bytes;
    $used{files} += $files;
    return if $used{bytes} <= $granted{bytes} && $used{files} <= $granted{files};
    tell_agent(join ' ', 'need', map { min(max($used{$_}, $granted{$_}), SIZE_MAX) } qw(bytes files));
    @granted{qw(bytes files)} = (field(), field());
    return;
}

# Calls a function with the agent's rights, and dies with its errno unless it returns true.
sub as_agent {
    my ($function) = @_;
    syscall SETRESUID, -1, $agent, -1;
    my $result = $function->() or die "$!\n";
    syscall(SETRESUID, -1, $account, -1) == 0 or die "$!\n";
    return $result;
}

sub in_blocks {
    my ($bytes) = @_;
    return $bytes + -$bytes % BLOCK;
}

sub is_dense {
    my ($status) = @_;
    return $status->{size} <= $status->{blocks} * 512 + SMALL_HOLES;
}

# Calls a function with the start and the end of each part of a file that is not a hole. If the file system does not show the holes, as
# NFS before 4.2 does not, the only part is the whole file, and the third argument is true.
sub each_extent {
    my ($file, $status, $function) = @_;
    my $size = $status->{size};
    return $function->(0, $size, 0) if is_dense($status);
    return $function->(0, $size, 1) if (sysseek($file, 0, SEEK_HOLE) // $size) >= $size;
    for (my $end = 0; $end < $size;) {
        my $start = sysseek($file, $end, SEEK_DATA) // ($!{ENXIO} ? last : die "$!\n");
        $end = min($size, sysseek($file, $start, SEEK_HOLE) // die "$!\n");
        $function->(0 + $start, 0 + $end, 0) if $start < $end;
    }
    return;
}

# Returns the space that an entry takes beside the content of a file. The text of a short link lies in its inode.
sub overhead {
    my ($entry) = @_;
    return $entry->{kind} eq 'directory' || ($entry->{kind} eq 'link' && length $entry->{target} >= 60) ? BLOCK : 0;
}

# Times of change advance in ticks, which on some file systems are whole seconds. A write shows only in a later tick than the last one.
sub await_next_tick {
    my ($status) = @_;
    my $changed = $status->{changed} + $status->{changed_ns} / 1e9;
    return if $changed <= $settled || $changed < time - SKEW_SECONDS_MAX;
    select undef, undef, undef, $status->{changed_ns} ? 0.02 : 1.1;
    $settled = $changed;
    return;
}

sub measure {
    my ($tree) = @_;
    my $newest;
    %granted = (bytes => 0, files => 0);
    $tree->walk(sub {
        my ($entry, $inside) = @_;
        my $status = $entry->{status};
        $granted{files}++;
        $granted{bytes} += overhead($entry);
        advance(0);
        return $inside && $inside->() if $entry->{kind} ne 'file';
        $newest = $status if !$newest || ($status->{changed} <=> $newest->{changed} || $status->{changed_ns} <=> $newest->{changed_ns}) > 0;
        my $file = is_dense($status) ? undef : Launcher::SourceTree::open_file($entry);
        each_extent($file, $status, sub { $granted{bytes} += in_blocks(($_[2] && $status->{blocks} * 512) || $_[1] - $_[0]) });
    });
    $granted{bytes} = min($granted{bytes}, SIZE_MAX);
    await_next_tick($newest // die "has no files (expected: some, and their file system mounted)\n");
    return;
}

sub write_at {
    my ($file, $offset, $data) = @_;
    sysseek $file, $offset, SEEK_SET or die "$!\n";
    for (my $written = 0; $written < length $data;) {
        $written += syswrite($file, $data, length $data, $written) // die "$!\n";
    }
    return;
}

# Copies a part of a file within the kernel. Returns how far it has come, which is less if the file system cannot do that.
sub send_part {
    my ($from, $to, $offset, $end) = @_;
    sysseek $to, $offset, SEEK_SET or die "$!\n";
    my $position = pack 'q', $offset;
    while ($offset < $end) {
        my $count = syscall SENDFILE, fileno $to, fileno $from, $position, min(PART, $end - $offset);
        last if $count == 0 || ($count < 0 && $!{EINVAL});
        $count > 0 or die "$!\n";
        $offset += $count;
        advance($count);
    }
    return $offset;
}

sub copy_part {
    my ($from, $to, $offset, $end, $hides_holes) = @_;
    if (!$hides_holes) {
        claim(in_blocks($end - $offset), 0);
        $offset = send_part($from, $to, $offset, $end);
    }
    my $zeros = "\0" x BLOCK;
    while ($offset < $end) {
        sysseek $from, $offset, SEEK_SET or die "$!\n";
        my $count = sysread($from, my $data, min(BUFFER, $end - $offset)) // die "$!\n";
        $count > 0 or Launcher::SourceTree::changed();
        my ($step, $written) = ($hides_holes && index($data, $zeros) >= 0 ? BLOCK : $count, 0);
        for (my $at = 0; $at < $count; $at += $step) {
            my $piece = substr $data, $at, $step;
            next if $piece eq $zeros;
            claim(in_blocks(length $piece), 0) if $hides_holes;
            write_at($to, $offset + $at, $piece);
            $written += length $piece;
        }
        $offset += $count;
        advance($written);
    }
    return;
}

sub copy_file {
    my ($entry, $place) = @_;
    my $from = Launcher::SourceTree::open_file($entry);
    my $status = $entry->{status};
    await_next_tick($status);
    my $to;
    as_agent(sub { sysopen $to, $place, O_WRONLY | O_CREAT | O_EXCL, $status->{mode} & oct 111 ? oct 555 : oct 444 });
    each_extent($from, $status, sub { copy_part($from, $to, @_) });
    is_dense($status) or truncate $to, $status->{size} or die "$!\n";
    close $to or die "$!\n";
    return;
}

# Describes an entry so that any change shows. Unlike the time of modification, nobody can set the time of change back.
sub stamp {
    my ($entry) = @_;
    my $state = $entry->{kind} eq 'file' ? "@{ $entry->{status} }{qw(size changed changed_ns modified modified_ns)}" : $entry->{target};
    return "$entry->{kind} $entry->{path} " . ($state // '') . "\0";
}

sub copy {
    my ($tree, $home, $stamps) = @_;
    my @directories = ($home);
    $tree->walk(sub {
        my ($entry, $inside) = @_;
        my ($kind, $name, $target, $into) = (@$entry{qw(kind name target)}, $directories[-1]);
        my $place = path_of($into) . "/$name";
        claim(overhead($entry), 1);
        advance(overhead($entry));
        copy_file($entry, $place) if $kind eq 'file';
        as_agent(sub { symlink $target, $place }) if $kind eq 'link';
        as_agent(sub { syscall(LINKAT, fileno $directories[1], "$target", fileno $into, "$name", 0) == 0 }) if $kind eq 'hard';
        as_agent(sub { syscall(MKNODAT, fileno $into, "$name", S_IFMT($entry->{status}{mode}) | oct 444, 0) == 0 }) if $kind eq 'special';
        print {$stamps} stamp($entry) or die "$!\n";
        if ($inside) {
            push @directories, as_agent(sub { mkdir $place, 0700 and open_path($place, O_RDONLY | O_DIRECTORY) });
            $inside->();
            as_agent(sub { chmod 0555, pop @directories });
        }
        my $times = pack 'q4', 0, UTIME_OMIT, @{ $entry->{status} }{qw(modified modified_ns)};
        as_agent(sub { syscall(UTIMENSAT, fileno $into, "$name", $times, AT_SYMLINK_NOFOLLOW) == 0 }) if $kind ne 'hard';
    });
    return;
}

# A file system in user space, such as s3fs, can have a cache of its own, which only the opening of a file renews.
sub is_in_user_space {
    my ($entry) = @_;
    return $is_fuse{ $entry->{status}{device} } //= do {
        my $buffer = "\0" x 120;
        syscall(STATFS, path_of($entry->{parent}), $buffer) == 0 && unpack('q', $buffer) == FUSE_SUPER_MAGIC;
    };
}

# If each entry is still as it was when it was opened, then the copy is what the source was at the end of the copying.
sub verify {
    my ($tree, $stamps) = @_;
    seek $stamps, 0, SEEK_SET or die "$!\n";
    $tree->walk(sub {
        my ($entry, $inside) = @_;
        Launcher::SourceTree::open_file($entry) if $entry->{kind} eq 'file' && is_in_user_space($entry);
        stamp($entry) eq (readline $stamps // '') or Launcher::SourceTree::changed();
        advance(0);
        $inside->() if $inside;
    }, 'fresh');
    eof $stamps or Launcher::SourceTree::changed();
    return;
}

# Lets only the account through the directory. That stays the agent's, since its owner could put a link in place of the copy, which root
# then mounts. Each entry of the list has a tag, permissions and an id. Source: linux/posix_acl_xattr.h.
sub admit {
    my ($home) = @_;
    my %tag = (owner => 1, user => 2, group => 4, mask => 16, others => 32);
    my $list = pack 'L (S S L)*', 2, $tag{owner}, 7, 0, $tag{user}, 1, $account, $tag{group}, 0, 0, $tag{mask}, 1, 0, $tag{others}, 0, 0;
    eval { as_agent(sub { syscall(SETXATTR, path_of($home), my $name = 'system.posix_acl_access', $list, length $list, 0) == 0 }) }
        or die "cannot be opened to its account: $! (expected: storage.dataSetDir on a file system with POSIX access control lists)\n";
    return;
}

sub make {
    my ($tree) = @_;
    measure($tree);
    tell_agent("need @granted{qw(bytes files)}");
    my ($path, $stamps) = field();
    my $home = as_agent(sub { chmod 0700, $path and open_path($path, O_RDONLY | O_DIRECTORY) });
    as_agent(sub { sysopen $stamps, "$path/stamps", O_RDWR | O_CREAT | O_EXCL, 0600 and unlink "$path/stamps" });
    copy($tree, $home, $stamps);
    verify($tree, $stamps);
    admit($home) if $account != $agent;
    return;
}

sub serve {
    local $/ = "\0";
    local $| = 1;
    chdir '/';
    umask 0;
    my ($use, $ids, %settings) = (field(), field(), map { $_ => field() } qw(path entries_max depth_max));
    while (length(my $real = field())) {
        $settings{refused}{ $real =~ s{\A/\z}{}r } = field();
    }
    my $tree = Launcher::SourceTree->new(%settings);
    my $succeeded = eval {
        $agent = $>;
        Sandbox::assume_account($ids) if length $ids;
        $account = $>;
        $use eq 'copy' ? make($tree) : $tree->check;
        1;
    };
    return tell_agent("done @used{qw(bytes files)}") if $succeeded;
    my $shown = join '/', $settings{path}, length $tree->{at} ? $tree->{at} : ();
    substr $shown, SHOWN_BYTES, -SHOWN_BYTES, '...' if length $shown > 3 * SHOWN_BYTES;
    return tell_agent("error\n$shown: $@");
}

1;
