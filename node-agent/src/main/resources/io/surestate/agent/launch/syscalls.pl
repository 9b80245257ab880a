# The system calls for mounts, namespaces, accounts and signals, which Perl lacks. Functions die with a message on failure.
package Syscalls;
use strict;
use warnings;
use Config;
use Exporter qw(import);
use Fcntl qw(O_NOFOLLOW);

my %CONSTANTS;
BEGIN {
    %CONSTANTS = (
        O_PATH              => 010000000,
        AT_FDCWD            => -100,
        AT_EMPTY_PATH       => 0x1000,
        AT_RECURSIVE        => 0x8000,
        MS_RDONLY           => 1,
        MS_NOSUID           => 2,
        MS_NODEV            => 4,
        MS_NOEXEC           => 8,
        MS_REMOUNT          => 0x20,
        MS_BIND             => 0x1000,
        MS_REC              => 0x4000,
        MS_PRIVATE          => 0x40000,
        MS_SLAVE            => 0x80000,
        CLONE_NEWNS         => 0x20000,
        CLONE_NEWCGROUP     => 0x2000000,
        CLONE_NEWIPC        => 0x8000000,
        CLONE_NEWUSER       => 0x10000000,
        CLONE_NEWPID        => 0x20000000,
        CLONE_NEWNET        => 0x40000000,
        CAP_WAKE_ALARM      => 35,
        PR_SET_PDEATHSIG    => 1,
        PR_SET_CHILD_SUBREAPER => 36,
        PR_CAPBSET_DROP     => 24,
        PR_SET_NO_NEW_PRIVS => 38,
    );
}
use constant \%CONSTANTS;

our @EXPORT = (keys %CONSTANTS, qw(call try_call open_path mount_new restrict_mount remount make_absent make_directories unshare_mounts enter_namespace parent_of));
our ($MACHINE) = split /-/, $Config{archname};

# The numbers on x86-64 and on ARM64.
my %NUMBERS = (
    mount         => [ 165, 40 ],
    umount2       => [ 166, 39 ],
    pivot_root    => [ 155, 41 ],
    statfs        => [ 137, 43 ],
    mknodat       => [ 259, 33 ],
    open_tree     => [ 428, 428 ],
    move_mount    => [ 429, 429 ],
    mount_setattr => [ 442, 442 ],
    unshare       => [ 272, 97 ],
    setns         => [ 308, 268 ],
    prctl         => [ 157, 167 ],
    seccomp       => [ 317, 277 ],
    setsid        => [ 112, 157 ],
    setgroups     => [ 116, 159 ],
    setresuid     => [ 117, 147 ],
    setresgid     => [ 119, 149 ],
    ppoll         => [ 271, 73 ],
    signalfd4     => [ 289, 74 ],
    rt_sigprocmask => [ 14, 135 ],
);

sub number_of {
    my $column = { x86_64 => 0, aarch64 => 1 }->{$MACHINE} // die "architecture: $MACHINE (expected: x86_64 or aarch64)\n";
    return $NUMBERS{ $_[0] }[$column];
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

sub mount_new {
    my ($type, $target, $options) = @_;
    call(mount => $type, $target, $type, MS_NOSUID | MS_NODEV, $options // '');
}

# Adds MS_RDONLY, MS_NOSUID, MS_NODEV or MS_NOEXEC to a mount, and from Linux 5.12 also to those below it.
sub restrict_mount {
    my ($target, $flags) = @_;
    return if eval { call(mount_setattr => AT_FDCWD, $target, AT_RECURSIVE, pack('Q4', $flags, 0, 0, 0), 32); 1 };
    remount($target, $flags);
}

# As restrict_mount, for one mount.
sub remount {
    my ($target, $flags) = @_;
    # In a user namespace, a remount that drops a flag is refused. They stand at byte 80 of struct statfs.
    my $status = "\0" x 120;
    syscall(number_of('statfs'), $target, $status) == 0 or die "$target: $!\n";
    my $present = unpack('x80 Q', $status) & (MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC);
    call(mount => 0, $target, 0, MS_REMOUNT | MS_BIND | $flags | $present, 0);
}

# Makes files seem absent in this mount namespace. Each is covered by the link /proc/mounts, which is relative, and so leads nowhere.
sub make_absent {
    my (@paths) = @_;
    for my $path (grep { -e } @paths) {
        my $link = open_path('/proc/mounts', O_PATH | O_NOFOLLOW);
        call(mount => '/proc/self/fd/' . fileno $link, $path, 0, MS_BIND, 0);
    }
}

sub make_directories {
    my ($path) = @_;
    while ($path =~ m{[^/]+}g) {
        my $prefix = substr $path, 0, pos $path;
        -d $prefix or mkdir $prefix or $!{EEXIST} or die "$prefix: $!\n";
    }
}

# Mounts of the host still propagate inwards, as automounters need.
sub unshare_mounts {
    call(unshare => CLONE_NEWNS);
    call(mount => 0, '/', 0, MS_REC | MS_SLAVE, 0);
}

sub enter_namespace {
    my ($handle) = @_;
    call(setns => fileno $handle, 0);
}

sub parent_of {
    return $_[0] =~ s{/[^/]*\z}{}r;
}

1;
