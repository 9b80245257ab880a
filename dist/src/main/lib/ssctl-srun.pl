# Is srun inside a batch job: it takes a ticket, waits for its turn in little memory, and has ssctl-client.pl pass its arguments on.
# Usage: perl -tXC0 ssctl-srun.pl ARGUMENT...
# The Java class OwnerProtocol describes the ticket and the requests to the agent.
use strict;

my ($F_DUPFD, $F_SETFD, $F_SETLK, $F_WRLCK, $LOCK_AT_ONCE, $O_PATH) = (0, 2, 6, 1, 6, 010000000);
my ($AF_UNIX, $SOCK_STREAM, $MSG_NOSIGNAL) = (1, 1, 0x4000);
my ($TICKET_MAX, $RETRY_SECONDS, $SILENT_RETRIES, $SERVICE_ATTEMPTS, $QUEUED) = (2**48, 0.05, 100, 3, "queued\n");
# Only so many sruns of a job are planned at one time, each under a start lock.
my $START_LOCKS = 4;

my ($work, @arguments) = ($ENV{SURESTATE_HOSTFILE} =~ s{/[^/]+/[^/]+\z}{}r, @ARGV);
my ($host_file, $start_path, $copy) = map { "$work/.surestate-batch/$_" } 'hostfile', 'start-' . $$ % $START_LOCKS, 'ssctl-srun.pl';
my $home = $ENV{SURESTATE_HOME} = __FILE__ eq $copy ? $ENV{SURESTATE_HOME} : __FILE__ =~ s{/lib/[^/]*\z}{}r;
my ($ticket, $life, $owner, $start_lock);
my %inherited = map { $_ => $SIG{$_} // 'DEFAULT' } qw(PIPE QUIT TTIN XFSZ);

# The client ignores some signals, which the next program must not inherit.
sub become {
    my (@command) = @_;
    @SIG{ keys %inherited } = values %inherited;
    exec { $command[0] } @command or die "srun: $command[0]: $!\n";
}

# The whole path may be too long for an address.
sub connect_in {
    my ($directory, $name) = @_;
    sysopen my $parent, $directory, $O_PATH or return;
    socket my $new, $AF_UNIX, $SOCK_STREAM, 0 or return;
    return connect($new, pack 'S Z108', $AF_UNIX, '/proc/self/fd/' . fileno($parent) . "/$name") ? $new : undef;
}

# Lets the next program inherit the lock and the connection to the agent, and returns their descriptors.
sub keep_across_exec {
    return map { fcntl($_, $F_SETFD, 0) && fileno $_ } $life // (), $owner // ();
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

# Replaces this process by a shell or by flock(1), which need a fraction of its memory, and which then start the job's copy of this script.
# The shell waits for the agent's word. If the agent restarts instead, all sruns wake at once, and so wait for a start lock.
sub wait_outside {
    my ($for_slots) = @_;
    rename "$copy.$$", $copy if !-e $copy && system('/bin/cp', __FILE__, "$copy.$$") == 0;
    my @again = ($^X, '-tXC0', -e $copy ? $copy : __FILE__, @arguments);
    # A shell would drop some variables, and obey others.
    my $count = 0;
    %ENV = map { stays_as_it_is($_) ? ($_ => $ENV{$_}) : ('SAVED_' . $count++ => "$_=$ENV{$_}") } keys %ENV;
    @ENV{qw(PATH SRUN_RESUMES)} = ('/usr/bin:/bin', join ' ', $ticket, fcntl(STDIN, $F_DUPFD, 3), keep_across_exec());
    open STDIN, '<&', $owner if $for_slots;
    my $read = 'while read -r line; do [ "$line" ] || exec "$@"; echo "$line" >&2; done; exec flock -F "$0" "$@"';
    return become($for_slots ? ('sh', '-c', $read) : qw(flock -F), $start_path, @again);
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

sub take_ticket {
    open $life, '>>', "$work/.surestate-sruns" or die "srun: $work/.surestate-sruns: $!\n";
    for (1 .. $SILENT_RETRIES) {
        # The layout is that of struct flock. The kernel releases the lock however srun ends.
        return if fcntl $life, $F_SETLK, my $lock = pack 's x6 q q x8', $F_WRLCK, $ticket = int rand $TICKET_MAX, 1;
    }
    die "srun: $work/.surestate-sruns: $!\n";
}

# Returns the agent's answer, also if it restarts meanwhile. What follows the answer "queued" is for the shell to read.
sub ask_owner {
    my ($request) = @_;
    for (my $retries = 1; -e $host_file; $retries++) {
        my $answer = '';
        send $owner, "$ticket $request\n", $MSG_NOSIGNAL if $owner ||= connect_in($work, '.surestate-owner');
        1 while $owner && $answer !~ /\n\z/ && sysread $owner, $answer, length $answer ? 65536 : length $QUEUED, length $answer;
        wait_outside('for slots') if $answer eq $QUEUED;
        return $answer if chomp $answer;
        undef $owner;
        last if !-S "$work/.surestate-owner";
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
    keep_across_exec();
    $ENV{SURESTATE_SRUN_TICKET} = $ticket // '';
    return become('/bin/sh', "$home/bin/ssctl", qw(slurm srun), @arguments);
}

if (__FILE__ eq $copy) {
    # The installation may have been replaced during the wait, also by one without this script, or have moved.
    become($^X, '-tXC0', "$home/lib/ssctl-srun.pl", @arguments) if -e "$home/lib/ssctl-srun.pl";
    resume();
    sleep 1 until ask_owner('probe') =~ /\Arefused/ || grep { -x } "$home/bin/ssctl", $ENV{SSCTL};
    -x "$home/bin/ssctl" ? become_jvm() : become($ENV{SSCTL}, qw(slurm srun), @arguments);
} elsif (defined $ENV{SRUN_RESUMES}) {
    resume();
} else {
    # The launcher has saved exported Bash functions in Base64. If it runs again, it saves only what the environment then has.
    my @lines = map { chr(32 + length() * 3 / 4) . tr{A-Za-z0-9+/}{ -_}r } delete($ENV{SURESTATE_CALLER_FUNCTIONS}) =~ m{[\w+/]+}g;
    %ENV = (%ENV, join('', map { unpack 'u', $_ } @lines) =~ /([^=\0]+)=([^\0]*)/g) if @lines;
    take_ticket();
    # The agent counts its connections for the job's memory allowance.
    $owner = connect_in($work, '.surestate-owner');
    wait_outside() if open $start_lock, '>>', $start_path and !flock $start_lock, $LOCK_AT_ONCE;
}
@ARGV = (qw(step slurm srun), @arguments);
require "$home/lib/ssctl-step.pl";
require "$home/lib/ssctl-client.pl";
