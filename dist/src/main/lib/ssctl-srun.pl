# Is srun inside a batch job: it takes a ticket, waits for its turn in little memory, and has ssctl-client.pl pass its arguments on.
# Usage: perl -tXC0 ssctl-srun.pl ARGUMENT...
# The Java class OwnerProtocol describes the ticket and the requests to the agent.
use strict;

my ($F_DUPFD, $F_SETFD, $F_SETLK, $F_RDLCK, $F_WRLCK, $LOCK_AT_ONCE, $O_PATH) = (0, 2, 6, 0, 1, 6, 010000000);
my ($AF_UNIX, $SOCK_STREAM, $MSG_NOSIGNAL) = (1, 1, 0x4000);
my ($TICKET_MAX, $RETRY_SECONDS, $SILENT_RETRIES, $SERVICE_ATTEMPTS, $QUEUED) = (2**48, 0.05, 100, 3, "queued\n");
# Only so many sruns of a job are planned at one time, each under a start lock.
my $START_LOCKS = 4;

my @arguments = @ARGV;
my ($home, $work) = (__FILE__ =~ s{/lib/[^/]*\z}{}r, $ENV{SURESTATE_HOSTFILE} =~ s{/[^/]+/[^/]+\z}{}r);
my ($host_file, $start_path) = map { "$work/.surestate-batch/$_" } 'hostfile', 'start-' . $$ % $START_LOCKS;
my ($ticket, $life, $owner, $start_lock, $slot_file);
my %inherited = map { $_ => $SIG{$_} // 'DEFAULT' } qw(PIPE QUIT TTIN XFSZ);

# The client ignores these signals, which the next program must not inherit.
sub restore_signals {
    @SIG{ keys %inherited } = values %inherited;
    return;
}

# The whole path may be too long for an address.
sub connect_in {
    my ($directory, $name) = @_;
    sysopen my $parent, $directory, $O_PATH or return;
    socket my $new, $AF_UNIX, $SOCK_STREAM, 0 or return;
    return connect($new, pack 'S Z108', $AF_UNIX, '/proc/self/fd/' . fileno($parent) . "/$name") ? $new : undef;
}

# Lets the next program inherit the locks and the connection to the agent, and returns their descriptors.
sub keep_across_exec {
    return map { fcntl($_, $F_SETFD, 0) && fileno $_ } $life // (), $owner // (), $slot_file // ();
}

sub release_start_lock {
    undef $start_lock;
    return;
}

# The agent finds a task's processes by their variables, and the longest have no room for a prefix.
sub stays_as_it_is {
    my ($name) = @_;
    return $name =~ /\ASURESTATE_\w+\z/ || length "$name$ENV{$name}" > 131_000;
}

# Replaces this process by a shell or by flock(1), which need a fraction of its memory, and which then start this script again.
# The shell waits for the agent's word. If the agent restarts instead, all sruns wake at once, and so wait for a start lock.
sub wait_outside {
    my ($for_slots) = @_;
    my @again = ($^X, '-tXC0', __FILE__, @arguments);
    # A shell would drop some variables, and obey others.
    my $count = 0;
    %ENV = map { stays_as_it_is($_) ? ($_ => $ENV{$_}) : ('SAVED_' . $count++ => "$_=$ENV{$_}") } keys %ENV;
    @ENV{qw(PATH SRUN_RESUMES)} = ('/usr/bin:/bin', join ' ', $ticket, fcntl(STDIN, $F_DUPFD, 3), keep_across_exec());
    open STDIN, '<&', $owner if $for_slots;
    restore_signals();
    my $read = 'while read -r line; do [ "$line" ] || exec "$@"; echo "$line" >&2; done; exec flock -F "$0" "$@"';
    exec(($for_slots ? ('sh', '-c', $read) : qw(flock -F)), $start_path, @again) or die "srun: cannot wait: $!\n";
}

sub adopt {
    my ($descriptor) = @_;
    open my $handle, '+<&=', $descriptor // -1 or return;
    fcntl $handle, $F_SETFD, 1;
    return $handle;
}

sub resume {
    ($ticket, my @descriptors) = split ' ', $ENV{SRUN_RESUMES};
    (my $input, $life, $owner) = map { scalar adopt($_) } @descriptors;
    open STDIN, '<&', $input;
    opendir my $open, '/proc/self/fd';
    $start_lock = adopt(grep { readlink("/proc/self/fd/$_") =~ m{/[.]surestate-batch/start-} } readdir $open);
    %ENV = map { /\ASAVED_/ ? split /=/, $ENV{$_}, 2 : stays_as_it_is($_) ? ($_ => $ENV{$_}) : () } keys %ENV;
    return;
}

# The layout is that of struct flock. The kernel releases the lock however srun ends.
sub set_lock {
    my ($file, @type_and_range) = @_;
    return fcntl $file, $F_SETLK, my $lock = pack 's x6 q q x8', @type_and_range;
}

# Locks all ranges or none, since closing a file releases its locks.
sub lock_slots {
    my (@ranges) = @_;
    open my $file, '<', "$work/.surestate-slots" or return;
    return '' if grep { !set_lock($file, $F_RDLCK, split) } @ranges;
    $slot_file = $file;
    return 'locked';
}

sub take_ticket {
    open $life, '>>', "$work/.surestate-sruns" or die "srun: $work/.surestate-sruns: $!\n";
    for (1 .. $SILENT_RETRIES) {
        return if set_lock($life, $F_WRLCK, $ticket = int rand $TICKET_MAX, 1);
    }
    die "srun: $work/.surestate-sruns: $!\n";
}

# Returns the agent's answer, also if it restarts meanwhile. What follows the answer "queued" is for the shell to read.
sub ask_owner {
    my ($request) = @_;
    # A step that starts over takes its locks anew.
    undef $slot_file;
    for (my $retries = 1; -e $host_file && -S "$work/.surestate-owner"; $retries++) {
        my $answer = '';
        send $owner, "$ticket $request\n", $MSG_NOSIGNAL if $owner ||= connect_in($work, '.surestate-owner');
        1 while $owner && $answer !~ /\n\z/ && sysread $owner, $answer, length $answer ? 65536 : length $QUEUED, length $answer;
        wait_outside('for slots') if $answer eq $QUEUED;
        return $answer if chomp $answer;
        undef $owner;
        warn "srun: waiting for the agent of this node\n" if $retries == $SILENT_RETRIES;
        select undef, undef, undef, $RETRY_SECONDS;
    }
    return 'refused the job has ended';
}

# Returns a connection to the command service that the agent starts, unless it cannot.
sub connect_to_agents_service {
    while ((my $directory = ask_owner('service')) =~ m{\A/}) {
        return $_ for connect_in($directory, 'socket') // ();
        select undef, undef, undef, $RETRY_SECONDS;
    }
    return;
}

# Returns as run_on does. It waits for an agent or a service that restarts, because a JVM would count towards the job's memory.
sub plan_step {
    my $outcome = 'gone';
    for (my $attempts = 0; $outcome eq 'gone' && $attempts < $SERVICE_ATTEMPTS; $attempts++) {
        ask_owner('probe');
        $outcome = run_on(sub { connect_to_service() || connect_to_agents_service() });
    }
    return $outcome;
}

sub become_jvm {
    undef $slot_file;
    keep_across_exec();
    $ENV{SURESTATE_SRUN_TICKET} = $ticket // '';
    exec '/bin/sh', "$home/bin/ssctl", qw(slurm srun), @arguments or die "srun: $home/bin/ssctl: $!\n";
}

if (defined $ENV{SRUN_RESUMES}) {
    resume();
} else {
    # See the Java class LockedSlots.
    become_jvm() if !-S "$work/.surestate-owner";
    take_ticket();
    # The agent counts its connections for the job's memory allowance.
    $owner = connect_in($work, '.surestate-owner');
    wait_outside() if open $start_lock, '>>', $start_path and !flock $start_lock, $LOCK_AT_ONCE;
}
$ENV{SURESTATE_HOME} = $home;
opendir my $libraries, "$home/lib";
@ARGV = ("$home/bin/ssctl", "$home/lib/" . (sort grep { /\Asurestate-cli-.*[.]jar\z/ } readdir $libraries)[-1], qw(step slurm srun), @arguments);
require "$home/lib/ssctl-step.pl";
require "$home/lib/ssctl-client.pl";
