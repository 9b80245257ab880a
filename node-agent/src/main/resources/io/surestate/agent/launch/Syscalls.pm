# The system calls for mounts, namespaces, accounts and signals, which Perl lacks. Functions die with a message on failure.
package Syscalls;
use strict;
use warnings;
use Exporter qw(import);
use Fcntl qw(O_NOFOLLOW);
use Linux qw(ARCHITECTURE AT_FDCWD AT_RECURSIVE CLONE_NEWNS MS_BIND MS_NODEV MS_NOEXEC MS_NOSUID MS_RDONLY MS_REC MS_REMOUNT MS_SLAVE O_PATH);

our @EXPORT_OK = qw(call try_call number_of open_path path_of mount_new restrict_mount remount make_absent make_directories unshare_mounts
    enter_namespace parent_of);

sub number_of {
    my ($name) = @_;
    my $constant = Linux->can("SYS_$name") or die 'architecture: ' . ARCHITECTURE . " (expected: x86_64 or aarch64)\n";
    return $constant->();
}

# Perl passes numbers by value and strings by address.
sub call {
    my ($name, @arguments) = @_;
    my $result = syscall number_of($name), @arguments;
    $result >= 0 or die $name eq 'mount' ? "mount $arguments[1]: $!\n" : "$name: $!\n";
    return $result;
}

# As call, but returns whether it has succeeded.
sub try_call {
    my (@words) = @_;
    return eval { call(@words); 1 };
}

sub open_path {
    my ($path, $flags) = @_;
    sysopen my $handle, $path, $flags or die "$path: $!\n";
    return $handle;
}

sub path_of {
    my ($handle) = @_;
    return '/proc/self/fd/' . fileno $handle;
}

sub mount_new {
    my ($type, $target, $options) = @_;
    call(mount => $type, $target, $type, MS_NOSUID | MS_NODEV, $options // '');
    return;
}

# Adds MS_RDONLY, MS_NOSUID, MS_NODEV or MS_NOEXEC to a mount, and from Linux 5.12 also to those below it.
sub restrict_mount {
    my ($target, $flags) = @_;
    return if try_call(mount_setattr => AT_FDCWD, $target, AT_RECURSIVE, pack('Q4', $flags, 0, 0, 0), 32);
    remount($target, $flags);
    return;
}

# As restrict_mount, for one mount.
sub remount {
    my ($target, $flags) = @_;
    # In a user namespace, a remount that drops a flag is refused. They stand at byte 80 of struct statfs.
    my $status = "\0" x 120;
    syscall(number_of('statfs'), $target, $status) == 0 or die "$target: $!\n";
    my $present = unpack('x80 Q', $status) & (MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC);
    call(mount => 0, $target, 0, MS_REMOUNT | MS_BIND | $flags | $present, 0);
    return;
}

# Makes files seem absent in this mount namespace. Each is covered by the link /proc/mounts, which is relative, and so leads nowhere.
sub make_absent {
    my (@paths) = @_;
    for my $path (grep { -e } @paths) {
        my $link = open_path('/proc/mounts', O_PATH | O_NOFOLLOW);
        call(mount => path_of($link), $path, 0, MS_BIND, 0);
    }
    return;
}

sub make_directories {
    my ($path) = @_;
    while ($path =~ m{[^/]+}g) {
        my $prefix = substr $path, 0, pos $path;
        -d $prefix or mkdir $prefix or $!{EEXIST} or die "$prefix: $!\n";
    }
    return;
}

# Mounts of the host still propagate inwards, as automounters need.
sub unshare_mounts {
    call(unshare => CLONE_NEWNS);
    call(mount => 0, '/', 0, MS_REC | MS_SLAVE, 0);
    return;
}

sub enter_namespace {
    my ($handle) = @_;
    call(setns => fileno $handle, 0);
    return;
}

sub parent_of {
    my ($path) = @_;
    return $path =~ s{/[^/]*\z}{}r;
}

1;
