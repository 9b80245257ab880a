# This is the part of ssctl-client.pl that finds the user's resident process.
use v5.12;

# A process may exit just as a command arrives.
my $ATTEMPTS = 3;
our $job = $ENV{SURESTATE_JOB_UID} // $ENV{SLURM_JOB_ID};

# Returns what a process inherits and cannot shed. Callers that differ in it share no process. They may differ in their mount
# namespaces, because a command reads its files through its client, and in their login sessions.
sub context {
    my ($jar) = @_;
    return join "\0", $jar, (stat $jar)[0, 1, 7, 9],
        # It ends with the task or the cancelled step in which it was started.
        @ENV{qw(SURESTATE_HOSTFILE SURESTATE_STEP)},
        (map { (stat)[0, 1] } qw(/ /etc/hosts /etc/localtime /etc/resolv.conf)),
        (map { readlink "/proc/self/ns/$_" } qw(net pid user)),
        contents('/proc/self/status') =~ /^((?:Uid|Gid|Groups|CapEff|NoNewPrivs|Seccomp\w*|Cpus_allowed):.*)/mg,
        contents('/proc/self/limits') =~ /^Max (?:cpu time|file size|data size|processes|open files|address space) +\S+ +(\S+)/mg,
        # These are the nice value and the scheduling policy.
        (split ' ', contents('/proc/self/stat') =~ s/.*\)//sr)[16, 38],
        contents('/proc/self/cgroup') =~ s/session-\w+\.scope//gr,
        map { contents("/proc/self/$_") } qw(attr/current oom_score_adj);
}

# This is FNV-1a, since perl-base has no digests. The hint acts as "use integer", without loading a module.
sub hash {
    my ($text) = @_;
    BEGIN { $^H |= 1 }
    my $hash = -3750763034362895579;
    $hash = ($hash ^ $_) * 1099511628211 for unpack 'C*', $text;
    return sprintf '%016x', $hash;
}

# Returns nothing unless the directory is private to this user.
sub socket_directory {
    my $runtime = $ENV{XDG_RUNTIME_DIR};
    my $directory = $runtime =~ m{^/[ -~]{1,64}\z} && -d $runtime && -o _ ? "$runtime/ssctl" : "/tmp/ssctl-$>";
    mkdir $directory, 0700;
    my (undef, undef, $mode, undef, $owner) = lstat $directory or return;
    return -d _ && $owner == $> && !($mode & 0077) ? $directory : ();
}

# Returns if the command needs a JVM of its own.
sub run_in_resident_process {
    my ($jar) = @_;
    my $directory = socket_directory() or return;
    my $prefix = substr hash($job // ''), -8;
    my $path = "$directory/$prefix-" . hash(context($jar));
    for (1 .. $ATTEMPTS) {
        my $found = (stat $path)[1];
        my $outcome = run_on(sub { (grep { (peer($_))[1] == $> } connect_to($path) || start_resident($directory, $prefix, $path) || ())[0] });
        last if $outcome ne 'gone' && $outcome ne 'silent';
        # A process exits once its socket is gone. Another command may have replaced it already.
        unlink $path if $outcome eq 'silent' && (stat $path)[1] == $found;
    }
    return;
}

1;
