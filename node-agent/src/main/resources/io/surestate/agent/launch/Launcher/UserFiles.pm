# Makes the agent's calls on users' paths, so that a file system that hangs holds only this process, and sees the user instead of root.
#
# A request is the number of its fields and then the fields, each ending with a NUL: the account's ids, an operation, a path and
# arguments. Without ids, the call has the agent's rights. A reply is a line "ERRNO LENGTH", and then the result or a message.
package Launcher::UserFiles;
use strict;
use warnings;
use Errno qw(EINVAL);
use Fcntl qw(O_NONBLOCK O_RDONLY);
use Sandbox;
use Syscalls qw(call open_path path_of);
use Checkpoints;

# A caller that walks a tree keeps a file open in one slot for each depth, with its place in the list of names.
my (@held, @listed);

sub list {
    my ($path, $limit, $slot) = @_;
    opendir my $entries, $path or die "$path: $!\n";
    $entries = $listed[$slot] //= $entries if defined $slot;
    my $names = '';
    while ($limit-- > 0) {
        undef $!;
        my $name = readdir $entries;
        die "$path: $!\n" if !defined $name && $!;
        last if !defined $name;
        $names .= "$name\0";
    }
    return $names;
}

sub read_part {
    my ($path, $offset, $length) = @_;
    my $file = open_path($path, O_RDONLY | O_NONBLOCK);
    my $data;
    sysseek $file, $offset, 0 and defined sysread $file, $data, $length or die "$path: $!\n";
    return $data;
}

my %OPERATIONS = (
    attributes  => sub { my @stat = $_[1] ? stat $_[0] : lstat $_[0] or die "$_[0]: $!\n"; "@stat[2, 7, 9, 0, 1]" },
    # Calls on the path that this returns reach the same file, whatever is renamed meanwhile.
    hold        => sub { undef $listed[ $_[1] ]; path_of($held[ $_[1] ] = Sandbox::open_source($_[0])) },
    list        => \&list,
    read        => \&read_part,
    'real-path' => sub { readlink path_of(my $handle = Sandbox::open_source(@_)) },
    'read-link' => sub { readlink($_[0]) // die "$_[0]: $!\n" },
    # No client answers this call from its cache.
    probe       => sub { call(statfs => "$_[0]", "\0" x 120) },
    owner       => sub { my @stat = lstat $_[0] or die "$_[0]: $!\n"; "@stat[2, 4] $>" },
    mkdir       => sub { mkdir $_[0], oct $_[1] or $!{EEXIST} or die "$_[0]: $!\n" },
    chmod       => sub { chmod oct $_[1], $_[0] },
    rename      => sub { rename $_[0], $_[1] },
    rmdir       => sub { rmdir $_[0] },
    checkpoints => \&Checkpoints::prepare,
);

sub serve {
    local $/ = "\0";
    local $| = 1;
    chdir '/';
    while (defined(my $count = readline STDIN)) {
        chomp $count;
        my @fields = map { scalar(readline STDIN) // '' } 1 .. $count;
        chomp(@fields) == $count or return;
        my ($ids, $operation, @arguments) = @fields;
        my $result = eval { Sandbox::as_account($ids, sub { $OPERATIONS{$operation}->(@arguments) }) };
        my $errno = defined $result ? 0 : $! + 0 || EINVAL;
        $result //= $@;
        print "$errno " . length($result) . "\n$result";
    }
    return;
}

1;
