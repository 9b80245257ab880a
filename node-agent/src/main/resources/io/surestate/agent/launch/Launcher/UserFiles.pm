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

sub attributes {
    my ($path, $follow) = @_;
    my @stat = $follow ? stat $path : lstat $path or die "$path: $!\n";
    return "@stat[2, 7, 9]";
}

sub list {
    my ($path, $limit) = @_;
    opendir my $entries, $path or die "$path: $!\n";
    my $names = '';
    while ($limit > 0) {
        undef $!;
        my $name = readdir $entries;
        die "$path: $!\n" if !defined $name && $!;
        last if !defined $name;
        next if $name =~ /\A\.\.?\z/;
        $names .= "$name\0";
        $limit--;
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
    attributes  => \&attributes,
    list        => \&list,
    read        => \&read_part,
    'real-path' => sub { readlink path_of(my $handle = Sandbox::open_source(@_)) },
    'read-link' => sub { readlink($_[0]) // die "$_[0]: $!\n" },
    # No client answers this call from its cache.
    probe       => sub { call(statfs => "$_[0]", "\0" x 120) },
    tenant      => \&Checkpoints::create_tenant,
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
