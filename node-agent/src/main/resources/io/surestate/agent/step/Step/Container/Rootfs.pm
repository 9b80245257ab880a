# Builds the file system of a step's container in this process, with the rights of the job's account. Functions die with a
# message on failure.
#
# The root is an overlay of the image and a writable layer. A squashfs file is read by squashfuse, so the kernel never parses it.
package Step::Container::Rootfs;
use strict;
use warnings;
use Fcntl qw(F_SETFD O_NONBLOCK O_RDONLY O_RDWR);
use Linux qw(CLONE_NEWCGROUP CLONE_NEWNS CLONE_NEWUSER MNT_DETACH MS_BIND MS_NODEV MS_NOEXEC MS_NOSUID MS_PRIVATE MS_RDONLY MS_REC O_PATH);
use POSIX ();
use Step::Container;
use Step::Container::Accounts;
use Step::Files qw(append_file by_kind slurp);
use Step::Process qw(WNOHANG pause);
use Step::Protocol qw(NOT_FOUND);
use Syscalls qw(call make_absent make_directories mount_new open_path parent_of path_of remount restrict_mount try_call unshare_mounts);

use constant { LINKS_MAX => 40, FILE_BYTES_MAX => 1 << 20, SUPERBLOCK_BYTES => 96, MOUNT_POLLS => 6000, POLL_SECONDS => 0.005 };
use constant UNCOMPRESSED => 0x8000;

my $NAMESPACES_ADVICE = '(expected: a node that permits user namespaces; see docs/use/container-steps.md)';
my %RESTRICTIONS = (ro => MS_RDONLY, nosuid => MS_NOSUID, nodev => MS_NODEV, noexec => MS_NOEXEC);
# An image never changes, so the kernel may cache all of it.
my $SQUASHFUSE_OPTIONS = 'ro,uid=0,gid=0,allow_other,kernel_cache,' . join ',', map { "${_}_timeout=86400" } qw(entry attr negative);
my @plain_namespaces;

sub is_squashfs {
    my ($image) = @_;
    return $image =~ m{\A/} && (-f $image || $image =~ /\.(?:sqsh|sqfs|squashfs)\z/ && !-d $image);
}

sub write_file {
    my ($path, $text) = @_;
    Step::Files::write_file($path, $text) or die "$path: $!\n";
    return;
}

# Checks the superblock of squashfs 4: the magic number, the version at byte 28 and the length at byte 40.
sub open_squashfs {
    my ($image, $bytes_max) = @_;
    sysopen my $file, $image, O_RDONLY | O_NONBLOCK or die "$!\n";
    my $bytes = -f $file && -s _ || 0;
    die "$bytes bytes (expected: at most containers.imageSize, $bytes_max)\n" if $bytes > $bytes_max;
    my ($magic, $version, $used) = $bytes >= SUPERBLOCK_BYTES && sysread($file, $_, SUPERBLOCK_BYTES) ? unpack 'a4 x24 v x10 Q<', $_ : ('');
    die "not a squashfs file (expected: one that enroot import or mksquashfs wrote)\n" if $magic ne 'hsqs' || $version != 4;
    die "truncated, $bytes of $used bytes\n" if $bytes < $used;
    return $file;
}

# Whether root owns all its files, as in those of enroot. The superblock has the number of ids at byte 26, and at byte 48 where
# their table is, whose first word locates their block. One id is too short to be compressed.
sub is_all_root {
    my ($file) = @_;
    my $read = sub {
        my ($at, $bytes) = @_;
        sysseek $file, $at, 0 and sysread $file, my $data, $bytes or return "\xff" x $bytes;
        return pack "a$bytes", $data;
    };
    my ($ids, $table) = unpack 'x26 v x20 Q<', $read->(0, SUPERBLOCK_BYTES);
    return $ids == 1 && $read->(unpack('Q<', $read->($table, 8)), 6) eq pack 'vV', UNCOMPRESSED | 4, 0;
}

# Enters a new user namespace, in which this process has the first ids.
sub unshare_users {
    my ($uid, $gid, $outer_uid, $outer_gid) = @_;
    eval {
        call(unshare => CLONE_NEWUSER);
        write_file("/proc/self/$_->[0]", $_->[1]) for [ setgroups => 'deny' ], [ uid_map => "$uid $outer_uid 1" ], [ gid_map => "$gid $outer_gid 1" ];
        unshare_mounts();
        1;
    } or die $@ =~ s/\n\z/ $NAMESPACES_ADVICE\n/r;
    return;
}

# Runs a program with its output in a file, and returns its pid.
sub spawn {
    my ($log, $prepare, @words) = @_;
    my $pid = fork // die "fork: $!\n";
    return $pid if $pid;
    open STDOUT, '>', $log;
    open STDERR, '>&', \*STDOUT;
    $prepare->();
    no warnings 'exec';
    exec { $words[0] } @words;
    syswrite STDERR, $!{ENOENT} ? 'not installed on this node' : "$!";
    return POSIX::_exit(NOT_FOUND);
}

sub failure {
    my ($program, $log) = @_;
    return "$program: " . (join(' ', split ' ', substr slurp($log) // '', -400) || 'failed') . "\n";
}

sub mount_squashfs {
    my ($file, $scratch, $device) = @_;
    my $target = "$scratch/image";
    # It finds the agent's device at the usual path, in a /dev of its own.
    my $own_device = -c $device && !sysopen my $usual, '/dev/fuse', O_RDWR;
    call(mount => parent_of($device), '/dev', 0, MS_BIND, 0) if $own_device;
    # squashfuse_ll is faster, but cannot give other owners' files to root.
    my $has_faster = grep { -x "$_/squashfuse_ll" } split /:/, Step::Container::SYSTEM_PATH;
    my ($program, $options) = $has_faster && is_all_root($file) ? (squashfuse_ll => 'ro,allow_other') : (squashfuse => $SQUASHFUSE_OPTIONS);
    my $pid = spawn("$scratch/log", sub {
        fcntl $file, F_SETFD, 0;
        %ENV = (PATH => Step::Container::SYSTEM_PATH, SURESTATE_TOKEN => $ENV{SURESTATE_TOKEN});
    }, $program, '-f', '-o', $options, path_of($file), $target);
    for (my $polls = 0; (stat $target or 0) && (stat _)[0] == (stat $scratch)[0]; $polls++) {
        die failure(squashfuse => "$scratch/log") if waitpid($pid, WNOHANG) || $polls > MOUNT_POLLS;
        pause(POLL_SECONDS);
    }
    opendir my $root, $target or die "damaged: $!\n";
    # Otherwise its root directory would become the one that it serves.
    call(unshare => CLONE_NEWNS);
    call(umount2 => '/dev', MNT_DETACH) if $own_device;
    return $target;
}

# Returns the path without symbolic links, as a process whose root is $root would follow it.
sub resolve {
    my ($root, $path) = @_;
    my ($at, $links, @names) = ('', 0, split m{/}, $path);
    while (defined(my $name = shift @names)) {
        next if $name eq '' || $name eq '.';
        if ($name eq '..') {
            $at = parent_of($at);
        } elsif (defined(my $link = readlink "$root$at/$name")) {
            die "$path: too many symbolic links\n" if ++$links > LINKS_MAX;
            $at = '' if $link =~ m{\A/};
            unshift @names, split m{/}, $link;
        } else {
            $at .= "/$name";
        }
    }
    return $at;
}

# Repeats the image's directories along these paths in a layer of the account, so that it can create files in them even
# where the image's belong to root.
sub copy_directories {
    my ($image, $layer, @paths) = @_;
    for my $path (map { resolve($image, $_) } @paths) {
        while ($path =~ m{[^/]+}g) {
            my $prefix = substr $path, 0, pos $path;
            -d "$image$prefix" or last;
            chmod((stat "$image$prefix")[2] & 01777 | 0700, "$layer$prefix") if mkdir "$layer$prefix";
        }
    }
    return;
}

sub mount_overlay {
    my ($directory, $target, @lower) = @_;
    # A volatile overlay does not sync the disk when it ends, and refuses the work directory of an earlier one.
    system 'sh', '-c', 'chmod -R u+rwX -- "$0"; rm -rf -- "$0"', "$directory/work" if -e "$directory/work";
    mkdir $_, 0755 for "$directory/upper", "$directory/work";
    my ($upper, $work, @layers) = map { open_path($_, O_PATH) } "$directory/upper", "$directory/work", @lower;
    my $options = sprintf 'userxattr,volatile,lowerdir=%s,upperdir=%s,workdir=%s', join(':', map { path_of($_) } @layers), path_of($upper), path_of($work);
    eval { call(mount => 'overlay', $target, 'overlay', MS_NOSUID | MS_NODEV, $options); 1 }
        or die "overlay: $! (expected: Linux 5.11 or newer, and the agent's dataDir on a local file system)\n";
    return;
}

# Each cgroup of the task is mounted in place of its hierarchy, where Ray and the JVM look for their limits.
sub cgroup_mounts {
    my $top = '/sys/fs/cgroup';
    my @mounts;
    for my $line (split /\n/, slurp('/proc/self/cgroup') // '') {
        my (undef, $controllers, $path) = split /:/, $line, 3;
        my $hierarchy = length $controllers ? "$top/$controllers" : -e "$top/cgroup.controllers" ? $top : undef;
        push @mounts, [ "$hierarchy$path", $hierarchy, 'ro' ] if $hierarchy && $path ne '/' && -d "$hierarchy$path";
    }
    return @mounts;
}

sub listed_mounts {
    my ($fields) = @_;
    return map { [ $fields->{source}[$_], $fields->{target}[$_], $fields->{flags}[$_] ] } 0 .. $#{ $fields->{source} // [] };
}

# Each is a source, a target and flags. Later ones cover earlier ones.
sub all_mounts {
    my ($task_directory, $request, $description) = @_;
    my @mps = grep { defined } $ENV{CUDA_MPS_PIPE_DIRECTORY};
    return (
        (map { [ $_, $_, '' ] } qw(/proc /sys /dev)),
        (grep { -e $_->[1] } map { [ split / /, $_, 3 ] } $request->{confined} ? @{ $description->{mask} } : ()),
        cgroup_mounts(),
        # Others have the job's /dev/shm. So do the clients of MPS, which share memory with its server.
        (map { [ tmpfs => $_, 'mode=1777' ] } $request->{confined} && !@mps ? '/dev/shm' : (), $request->{'read-only'} ? qw(/tmp /run) : ()),
        (map { [ $_, $_, 'ro' ] } grep { -e } qw(/etc/resolv.conf /etc/hosts /etc/hostname)),
        (map { [ $_, $_, '' ] } $task_directory, grep { -d } @mps),
        listed_mounts($request),
        listed_mounts($description),
    );
}

# Returns the path of the file that it has created as the mount point, if any.
sub mount_one {
    my ($root, $source, $path, $flag_list) = @_;
    my %flags = map { $_ => 1 } split /,/, $flag_list;
    my $target = $root . (resolve($root, $path) || die "mount target $path: the root directory\n");
    return try_call(umount2 => $target, MNT_DETACH) || $flags{nofail} ? () : die "cannot unmount $path: $!\n" if $source eq 'umount';
    my $handle = $source eq 'tmpfs' ? undef : eval { open_path($source, O_PATH) } // ($flags{nofail} ? return : die "mount source $@");
    my @created;
    eval {
        make_directories(!$handle || -d $handle ? $target : parent_of($target));
        @created = -e $target ? () : substr $target, length $root;
        write_file($target, '') if @created;
        if ($handle) {
            call(mount => path_of($handle), $target, 0, MS_BIND | MS_REC, 0);
        } else {
            mount_new(tmpfs => $target, join ',', grep { /\A(?:size|mode)=/ } sort keys %flags);
        }
        my $restrictions = 0;
        $restrictions |= $RESTRICTIONS{$_} // 0 for keys %flags;
        restrict_mount($target, $restrictions) if $restrictions;
        call(mount => 0, $target, 0, MS_PRIVATE | ($flags{rprivate} ? MS_REC : 0), 0) if $flags{private} || $flags{rprivate};
        1;
    } or die "cannot mount $source on $path: ", $@ =~ s/\A.*: //r;
    return @created;
}

# Keeps the namespaces in which the image has no mounts yet, for Step::Container::Save, and goes on in a copy. Returns the
# fields that name them.
sub keep_plain_root {
    my ($root, $has_user_namespace) = @_;
    @plain_namespaces = map { open_path("/proc/self/ns/$_", O_RDONLY) } $has_user_namespace ? 'user' : (), 'mnt';
    call(unshare => CLONE_NEWNS);
    return "plain-root $root", map { 'plain-namespace ' . fileno $_ } @plain_namespaces;
}

# The hooks of CDI specs find the root file system through the state on their input (OCI Runtime Specification, "State").
sub run_hooks {
    my ($scratch, $description) = @_;
    my $bundle = $scratch =~ s/(["\\])/\\$1/gr;
    write_file("$scratch/config.json", qq({"ociVersion":"1.0.2","root":{"path":"$bundle/root"}}));
    write_file("$scratch/state.json", qq({"ociVersion":"1.0.2","id":"step","status":"creating","pid":$$,"bundle":"$bundle"}));
    for my $number (0 .. $#{ $description->{hook} // [] }) {
        my $program = $description->{hook}[$number];
        waitpid spawn("$scratch/log", sub {
            open STDIN, '<', "$scratch/state.json";
            $SIG{TERM} = 'DEFAULT';
            %ENV = (PATH => Step::Container::SYSTEM_PATH, SURESTATE_TOKEN => $ENV{SURESTATE_TOKEN}, map { split /=/, $_, 2 } @{ $description->{"hook-variable-$number"} // [] });
        }, $program, @{ $description->{"hook-argument-$number"} // [] }), 0;
        die failure($program, "$scratch/log") if $?;
    }
    return;
}

# Returns the lines of a regular file of the image.
sub lines {
    my ($path) = @_;
    -f $path and open my $file, '<', $path or return $!{EIO} ? die "damaged: $path: $!\n" : ();
    defined read $file, my $text, FILE_BYTES_MAX or die "damaged: $path: $!\n";
    return split /\r?\n/, $text;
}

# enroot keeps an image's variables in /etc/environment, and its directory and entry point in the script /etc/rc.
sub enroot_configuration {
    my @variables = map { /\A\s*(?:export\s+)?([A-Za-z_]\w*)=(?|"(.*)"\s*|'(.*)'\s*|(.*))\z/ ? "variable $1=$2" : () } lines('/etc/environment');
    s/\$\{(\w+)\}/$ENV{$1} \/\/ ''/ge for @variables;
    my @script = lines('/etc/rc');
    my ($directory) = map { m{\Acd "(/.*)" && } } @script;
    return @variables, 'directory ' . ($directory // '/'), @script ? 'rc 1' : ();
}

# Makes the container's file system this process's root. Returns the fields that describe the container to its ranks.
sub build {
    my ($directory, $mount_points, $request, $description) = @_;
    my ($uid, $gid, $task_directory) = ($>, $) + 0, parent_of(parent_of($directory)));
    my ($user, $group) = (scalar getpwuid($uid) // "user$uid", scalar getgrgid($gid) // "group$gid");
    my $squashfs = is_squashfs($request->{image}[0]) && open_squashfs($request->{image}[0], $description->{'bytes-max'}[0]);
    umask 022;
    chdir '/';
    $uid ? unshare_users(0, 0, $uid, $gid) : unshare_mounts();
    my @chips = @{ $description->{chip} // [] };
    @chips = grep { defined } @chips[ @{ $request->{npu} } ] if $request->{npu};
    my %is_kept = map { $_ => 1 } @chips;
    make_absent(grep { !$is_kept{$_} } @{ $description->{'node-chip'} // [] });
    my $scratch = "$mount_points/container";
    mount_new(tmpfs => $scratch, 'mode=755');
    mkdir "$scratch/$_" for qw(image directories root);
    my $image = $squashfs ? mount_squashfs($squashfs, $scratch, "$mount_points/agent/fuse")
        : $description->{cached} ? "$mount_points/agent/image" : $description->{rootfs}[0];
    my ($root, @mounts) = ("$scratch/root", all_mounts($task_directory, $request, $description));
    copy_directories($image, "$scratch/directories", qw(/etc/ld.so.conf.d /etc/apt/apt.conf.d /tmp /var/tmp), @{ $description->{directory} // [] }, map { $_->[1] } @mounts);
    mount_overlay($directory, $root, "$scratch/directories", $image);
    make_directories($root . resolve($root, '/tmp'));
    my @fields = (keep_plain_root($root, $uid), $description->{cached} ? 'cached 1' : (), map { s/.*\D/chip /r } @chips);
    append_file("$directory/mount-points", "$_\n") or die "$directory/mount-points: $!\n" for grep { !/\n/ } map { mount_one($root, @$_) } @mounts;
    run_hooks($scratch, $description);

    chdir $root or die "$root: $!\n";
    call(pivot_root => '.', '.');
    call(umount2 => '.', MNT_DETACH);
    chdir '/';
    for my $kind (qw(variable directory entrypoint driver-variable)) {
        push @fields, map { "$kind $_" } @{ $description->{$kind} // [] };
    }
    unshift @fields, enroot_configuration() if !$description->{cached};
    push @fields, map { "shell $_" } (grep { -x } qw(/bin/bash /bin/sh))[0] // ();
    push @fields, 'profile 1' if -f '/etc/profile';
    make_directories(by_kind(@fields)->{directory}[0]);
    Step::Container::Accounts::add(\&lines, user => $user, uid => $uid, group => $group, gid => $gid,
        home => $request->{home}[0] // $task_directory, mounted => defined $request->{home}[0], remapped => !!$request->{'remap-root'});
    Step::Container::Accounts::keep_apt_as_root() if $uid && $request->{'remap-root'};
    remount('/', MS_RDONLY) if $request->{'read-only'};
    # All ranks share this one, as they could not reach each other's memory from different user namespaces.
    unshare_users($uid, $gid, 0, 0) if $uid && !$request->{'remap-root'};
    call(unshare => CLONE_NEWCGROUP);
    return @fields;
}

1;
