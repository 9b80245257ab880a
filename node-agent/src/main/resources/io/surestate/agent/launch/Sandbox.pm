# Loaded by launcher.pl for the tasks of authenticated jobs. Functions die with a message on failure.
#
# A sandbox is the PID and IPC namespaces and the temporary directories that the tasks of one job share on this node. Its init process
# locks the file "init" in the sandbox's directory, and exits once it is alone. Creating, joining and ending sandboxes is serialized
# by a lock on their parent directory.
package Sandbox;
use strict;
use warnings;
use Fcntl qw(:flock O_DIRECTORY O_NOFOLLOW O_RDONLY);
use Linux qw(CAP_WAKE_ALARM CLONE_NEWIPC CLONE_NEWNET CLONE_NEWPID MS_BIND MS_REC O_PATH PR_CAPBSET_DROP PR_SET_NO_NEW_PRIVS);
use Syscalls qw(call enter_namespace make_absent make_directories mount_new open_path parent_of path_of unshare_mounts);

use constant { UNCHANGED => -1, POLL_SECONDS => 0.5 };

sub bind_handle {
    my ($handle, $target) = @_;
    if (-d $handle) {
        make_directories($target);
    } elsif (!-e $target) {
        open my $file, '>', $target or die "$target: $!\n";
    }
    call(mount => path_of($handle), $target, 0, MS_BIND | MS_REC, 0);
    return;
}

# $ids is "UID GID GROUP...". Unless $forever, only the effective ids change, so the account cannot signal this process.
sub assume_account {
    my ($ids, $forever) = @_;
    my ($uid, $gid, @groups) = map { 0 + $_ } split ' ', $ids;
    return if $> != 0 && $> == $uid;
    call(setgroups => scalar @groups, pack 'L*', @groups);
    call(setresgid => $forever ? ($gid) x 3 : (UNCHANGED, $gid, UNCHANGED));
    call(setresuid => $forever ? ($uid) x 3 : (UNCHANGED, $uid, UNCHANGED));
    return;
}

sub resume_root {
    local $! = 0;
    call($_ => UNCHANGED, 0, UNCHANGED) for qw(setresuid setresgid);
    call(setgroups => 0, 0);
    return;
}

# Calls a function with an account's rights on files, or with this process's own if $ids is empty. It keeps the errno of a failure.
sub as_account {
    my ($ids, $function) = @_;
    return scalar $function->() if !length $ids;
    my $result;
    my $succeeded = eval { assume_account($ids); $result = $function->(); 1 };
    resume_root();
    return $succeeded ? $result : die $@;
}

# Calls it as the account, and as root if the account is denied. If both are, the error is the account's.
sub as_account_or_agent {
    my ($ids, $function) = @_;
    my $result;
    return $result if eval { $result = as_account($ids, $function); 1 };
    my $error = $@;
    return $!{EACCES} && eval { $result = $function->(); 1 } ? $result : die $error;
}

# Opens a file or directory that is to be mounted. Only asking for a directory makes an automounter mount it.
sub open_source {
    my ($path) = @_;
    return eval { open_path($path, O_PATH | O_DIRECTORY) } // ($!{ENOTDIR} ? open_path($path, O_PATH) : die $@);
}

sub lock_sandboxes {
    my ($directory) = @_;
    mkdir parent_of($directory), 0700;
    my $lock = open_path(parent_of($directory), O_RDONLY);
    flock $lock, LOCK_EX or die "flock: $!\n";
    return $lock;
}

# The host PID of a sandbox's init; nothing if it has exited.
sub init_pid {
    my ($directory) = @_;
    open my $file, '<', "$directory/init" or return;
    return flock($file, LOCK_SH | LOCK_NB) ? () : scalar <$file>;
}

# Frees the name of a dead sandbox, and returns its new one.
sub discard {
    my ($directory) = @_;
    my $inode = (stat $directory)[1] // return;
    my $trash = parent_of($directory) . "/trash.$inode";
    return rename($directory, $trash) ? $trash : ();
}

sub run_init {
    my ($directory) = @_;
    unshare_mounts();
    mkdir "$directory/dev-shm";
    mount_new(tmpfs => "$directory/dev-shm", 'mode=1777');
    open my $alive, '>', "$directory/init" or die "$directory/init: $!\n";
    flock $alive, LOCK_EX and syswrite $alive, readlink '/proc/self' or die "$directory/init: $!\n";
    # Reaps orphans.
    $SIG{CHLD} = 'IGNORE';
    open STDOUT, '>', '/dev/null';
    while (1) {
        select undef, undef, undef, POLL_SECONDS;
        next if kill 0, -1;
        my $lock = lock_sandboxes($directory);
        next if kill 0, -1;
        close $alive;
        exit 0;
    }
    return;
}

# Creates a sandbox in the background, and closes standard output when it is ready. At its end deletes all dead ones.
sub supervise {
    my ($directory) = @_;
    chdir '/';
    exit 0 if fork // die "fork: $!\n";
    discard($directory);
    call(unshare => CLONE_NEWPID | CLONE_NEWIPC);
    mkdir $directory or die "$directory: $!\n";
    my $init = fork // die "fork: $!\n";
    run_init($directory) if !$init;
    open STDOUT, '>', '/dev/null';
    waitpid $init, 0;
    my $lock = lock_sandboxes($directory);
    opendir my $names, parent_of($directory) or exit 1;
    my @dead = grep { !init_pid($_) } map { parent_of($directory) . "/$_" } grep { !/\A\./ } readdir $names;
    exec 'rm', '-rf', '--one-file-system', '--', map { discard($_) } @dead;
}

# In a fresh process, which inherits none of the launcher's pipes or memory.
sub create {
    my ($directory) = @_;
    open my $errors, '-|', $^X, $0, 'sandbox', $directory or die "perl: $!\n";
    my $error = do { local $/ = undef; <$errors> };
    close $errors;
    return init_pid($directory) // die($error || "its init process exited\n");
}

# Like fork, with the child in the sandbox's PID namespace. Also returns the other namespaces, which the child has yet to enter.
sub fork_into {
    my ($directory, $may_create) = @_;
    my $lock = lock_sandboxes($directory);
    my $init = init_pid($directory) // ($may_create ? create($directory) : die "the task has ended\n");
    my ($own, $pids, @others) = map { open_path("/proc/$_", O_RDONLY) } 'self/ns/pid', map { "$init/ns/$_" } qw(pid ipc mnt);
    enter_namespace($pids);
    my $child = fork;
    my $error = $!;
    if ($child // 1) {
        flock $lock, LOCK_UN;
        # A launcher that stayed would start other jobs there.
        eval { enter_namespace($own); 1 } or exit 1;
    }
    return ($child // die("fork: $error\n"), \@others);
}

# The job's own directory for a path such as /var/tmp.
sub open_private {
    my ($directory, $path) = @_;
    my $own = "$directory/" . substr($path, 1) =~ tr{/}{-}r;
    mkdir $own;
    chmod 01777, $own;
    return open_path($own, O_PATH);
}

# Other tasks of the job can write to its private directories. Those are sticky, so an entry that root owns cannot become a link.
sub reserve_mount_point {
    my ($path, @private) = @_;
    for my $top (map { $path =~ m{\A(\Q$_\E/[^/]+)} } @private) {
        mkdir $top;
        ((lstat $top)[4] // -1) == 0 or die "$top: created by the job (expected: free for a mount point)\n";
    }
    return;
}

# Makes a mount point inaccessible without a call to its file system. A private directory may hide it already.
sub cover {
    my ($mount_point) = @_;
    eval { mount_new(tmpfs => $mount_point, 'mode=0,size=64k'); 1 } or $!{ENOENT} or die $@;
    return;
}

# Builds this process's view of the file system. Later mounts cover earlier ones.
sub mount_view {
    my ($plan, $namespaces) = @_;
    enter_namespace($_) for @$namespaces;
    unshare_mounts();
    my $umask = umask 022;
    my @private = grep { -d } @{ $plan->{private} };
    # While the file system of checkpointDir hangs, nothing on it can be looked up. It can only be covered as a whole.
    my $answers = $plan->{tenants} && !$ENV{SURESTATE_CHECKPOINT_DIR_HANGS};
    my @hidden = (($answers ? @{ $plan->{tenants} } : ()), @{ $plan->{hide} });
    my @exposed = (@{ $plan->{expose} }, $answers ? @{ $plan->{tenant} // [] } : ());
    my @kept = (@{ $plan->{share} }, @exposed);
    my %source = ((map { $_ => open_private($plan->{sandbox}[0], $_) } @private), map { $_ => open_path($_, O_PATH) } @kept);
    bind_handle($source{$_}, $_) for @private;
    reserve_mount_point($_, @private) for @kept, @hidden;
    bind_handle($source{$_}, $_) for @{ $plan->{share} };
    cover($_) for $answers ? () : @{ $plan->{cover} // [] };
    for my $path (@hidden) {
        next if !-e $path;
        -d _ ? mount_new(tmpfs => $path, 'mode=755,size=64k') : bind_handle(open_path('/dev/null', O_PATH), $path);
    }
    bind_handle($source{$_}, $_) for @exposed;
    mount_new(mqueue => '/dev/mqueue') if -d '/dev/mqueue';
    mount_new(proc => '/proc');
    umask $umask;
    return;
}

# Gives this process the task's view. Under the plan's "namespace", later commands join the leader's mount namespace unless they add mounts.
sub enter_view {
    my ($plan, $namespaces, $leader, $add_mounts) = @_;
    # With all capabilities, Ascend's driver would also count the absent chips.
    call(prctl => PR_CAPBSET_DROP, CAP_WAKE_ALARM, 0, 0, 0) if $plan->{namespace};
    if ($plan->{namespace} && $leader && !$add_mounts) {
        select undef, undef, undef, POLL_SECONDS / 10 while !-s 'mounted' && -e "/proc/$leader/ns/mnt";
        my $mounts = open_path("/proc/$leader/ns/mnt", O_RDONLY);
        # Root must stay out of mounts that the job controls. The number of a namespace that has ended can return in a user namespace.
        my $is_original = (readline(open_path('mounted', O_RDONLY)) // '') eq readlink path_of($mounts);
        if ($is_original && (readlink("/proc/$leader/ns/user") // '') eq readlink '/proc/self/ns/user') {
            enter_namespace($_) for @{ $namespaces // [] }, $mounts;
            return;
        }
    }
    @{ $plan->{sandbox} } ? mount_view($plan, $namespaces) : unshare_mounts();
    make_absent(@{ $plan->{absent} // [] });
    return;
}

# Binds each source of a container to pinned/N, where its owner cannot swap it for a link before the runtime mounts it as root.
sub pin_sources {
    my ($plan) = @_;
    unshare_mounts();
    my ($pinned, $number) = ("$plan->{folder}[0]/pinned", 0);
    mount_new(tmpfs => $pinned, 'mode=700');
    for my $pin (@{ $plan->{pin} }) {
        my ($opener, $path) = split / /, $pin, 2;
        my $handle = ($opener eq 'account' ? \&as_account : \&as_account_or_agent)->($plan->{ids}[0], sub { open_source($path) });
        readlink(path_of($handle)) eq $path or die "$path: replaced by a symbolic link\n";
        bind_handle($handle, "$pinned/" . $number++);
    }
    return;
}

# Drops all privileges. No helper program follows, so the job's variables reach neither a command line nor a privileged process.
sub confine {
    my ($plan, $namespaces, $leader, $add_mounts) = @_;
    for my $cores (@{ $plan->{cores} }) {
        system('sh', '-c', 'taskset -pc "$0" "$1" >/dev/null', $cores, $$) == 0 or die "cannot pin it to cores $cores\n";
    }
    if (@{ $plan->{network} } && $leader) {
        enter_namespace(open_path("/proc/$leader/ns/net", O_RDONLY));
    } elsif (@{ $plan->{network} }) {
        call(unshare => CLONE_NEWNET);
        system 'ip link set lo up 2>/dev/null';
    }
    isolating(sub { enter_view($plan, $namespaces, $leader, $add_mounts) }) if @{ $plan->{sandbox} } || $plan->{namespace};
    $add_mounts->() if $add_mounts;
    call(prctl => PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    assume_account($plan->{ids}[0], 'forever');
    return;
}

sub isolating {
    my ($step) = @_;
    eval { $step->(); 1 } and return;
    chomp(my $error = $@);
    die "cannot isolate the job: $error (expected: a node that permits namespaces, or drivers.isolateJobs: false)\n";
}

# Writes a path of a task's directory to standard output as a tar archive, or nothing if it is absent. Reads as the directory's owner and
# follows no link, since that account may see more here than in its sandbox.
sub archive {
    my ($directory, $path) = @_;
    chdir open_path($directory, O_DIRECTORY | O_NOFOLLOW) or die "$directory: $!\n";
    assume_account(join(' ', (stat '.')[4, 5]), 'forever');
    my @names = grep { length } split m{/}, $path;
    die "path: $path (expected: within the task's directory)\n" if !@names || grep { $_ eq '..' } @names;
    my $leaf = pop @names;
    for my $name (@names) {
        lstat $name or $!{ENOENT} and exit 0;
        die "path: $name is a symbolic link (expected: a directory)\n" if -l _;
        chdir open_path($name, O_DIRECTORY | O_NOFOLLOW) or die "$name: $!\n";
    }
    lstat $leaf or $!{ENOENT} and exit 0;
    exec qw(tar --create --file=- --format=gnu --numeric-owner --one-file-system --hard-dereference --warning=none --no-unquote),
        qw(--anchored --exclude=./.surestate*), "./$leaf" =~ s{/\.\z}{}r or die "tar: $!\n";
}

1;
