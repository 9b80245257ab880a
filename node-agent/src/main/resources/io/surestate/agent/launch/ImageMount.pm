# Loaded by launcher.pl: the agent's part in starting the container of a step. Functions die with a message on failure.
#
# The agent describes the image and the node's drivers in a file of NUL-terminated fields, which surestate-container reads from
# an inherited descriptor. Root mounts what the job's account could not reach: an image of the agent's cache, and /dev/fuse.
# These mounts exist only in the mount namespace of that one process, so they vanish with the container.
package ImageMount;
use strict;
use warnings;
use Fcntl qw(F_SETFD O_RDONLY);
use Linux qw(AT_EMPTY_PATH AT_FDCWD CLONE_NEWUSER MOUNT_ATTR_IDMAP MOVE_MOUNT_F_EMPTY_PATH MS_NODEV MS_NOSUID MS_PRIVATE MS_RDONLY OPEN_TREE_CLONE
    O_CLOEXEC S_IFCHR);
use Syscalls qw(call open_path remount try_call unshare_mounts);

use constant FUSE_DEVICE => 10 << 8 | 229;

my $description;

# Returns the descriptor of the description, and what adds the mounts below $directory.
sub prepare {
    my ($file, $directory) = @_;
    $description = open_path($file, O_RDONLY);
    unlink $file;
    fcntl $description, F_SETFD, 0;
    my %field = map { split / /, $_, 2 } do { local $/ = "\0"; chomp(my @fields = <$description>); @fields };
    sysseek $description, 0, 0;
    return fileno $description if $> != 0;
    my $image = $field{cached} && detached_mount($field{cached}, (stat 'work')[ 4, 5 ]);
    return fileno $description, sub { attach($directory, $image) };
}

# A mount of an unpacked image, in which root's files belong to the account. Overlays accept that from Linux 5.19.
sub detached_mount {
    my ($path, $uid, $gid) = @_;
    my $mount = call(open_tree => AT_FDCWD, $path, OPEN_TREE_CLONE | O_CLOEXEC);
    my ($major, $minor) = readline(open_path('/proc/sys/kernel/osrelease', O_RDONLY)) =~ /(\d+)\.(\d+)/;
    return $mount if !$uid || $major * 1000 + $minor < 5019;
    # Not every file system can map ids. The files then remain root's.
    my $mapped = eval {
        my $users = user_namespace($uid, $gid);
        call(mount_setattr => $mount, '', AT_EMPTY_PATH, pack('Q4', MOUNT_ATTR_IDMAP, 0, 0, fileno $users), 32);
    };
    return $mount;
}

# One in which root is this account.
sub user_namespace {
    my ($uid, $gid) = @_;
    my $child = open(my $ready, '-|') // die "fork: $!\n";
    if (!$child) {
        syswrite STDOUT, '.' and sleep 10 if try_call(unshare => CLONE_NEWUSER);
        exit 0;
    }
    my $namespace = eval {
        sysread $ready, my $dot, 1 or die "no user namespace\n";
        for ([ uid_map => $uid ], [ gid_map => $gid ]) {
            open my $map, '>', "/proc/$child/$_->[0]" or die "$_->[0]: $!\n";
            syswrite $map, "0 $_->[1] 1" or die "$_->[0]: $!\n";
        }
        open_path("/proc/$child/ns/user", O_RDONLY);
    };
    kill KILL => $child;
    close $ready;
    return $namespace // die $@;
}

sub attach {
    my ($directory, $image) = @_;
    unshare_mounts();
    call(mount => 'tmpfs', $directory, 'tmpfs', MS_NOSUID, 'mode=755,size=64k');
    # The node's own may be missing or root's, as it is without udev.
    chmod 0666, "$directory/fuse" if try_call(mknodat => AT_FDCWD, "$directory/fuse", S_IFCHR, FUSE_DEVICE);
    return if !$image;
    mkdir "$directory/image";
    call(move_mount => $image, '', AT_FDCWD, "$directory/image", MOVE_MOUNT_F_EMPTY_PATH);
    # The copy is a peer of the node's mount until then.
    call(mount => 0, "$directory/image", 0, MS_PRIVATE, 0);
    remount("$directory/image", MS_RDONLY | MS_NOSUID | MS_NODEV);
    return;
}

1;
