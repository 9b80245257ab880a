# Finds or starts the job's step relay, the one JVM through which simple steps reach other nodes; see the Java class StepRelay.
package Step::Relay;
use strict;
use warnings;
use Fcntl qw(LOCK_EX O_RDONLY);
use Step::Files qw(touch);
use Step::Job qw(state_directory);
use Step::Protocol qw(RELAY_READY);

# These are the values of Linux. Loading the module Socket would cost each srun time and memory.
use constant { AF_UNIX => 1, SOCK_STREAM => 1, BACKLOG => 4096 };
# The relay may exit for lack of work just as an srun arrives.
use constant { ATTEMPTS => 3, START_SECONDS => 120 };

my $JVM_OPTIONS = '-Xms8m -Xmn4m -Xmx256m -Xss512k -XX:CICompilerCount=1 -Dio.netty.allocator.type=unpooled -Dio.netty.eventLoopThreads=1';

sub path {
    my ($suffix) = @_;
    return state_directory() . "/relay$suffix";
}

# Returns whether a relay has failed to start in this job, as that of an ssctl before 0.6.0 does.
sub has_failed {
    return -e path('.failed');
}

# Returns a socket on which the operation has succeeded. The relay's own path may be too long for an address.
sub socket_for {
    my ($operation) = @_;
    sysopen my $directory, state_directory(), O_RDONLY or return;
    socket my $socket, AF_UNIX, SOCK_STREAM, 0 or return;
    binmode $socket;
    return $operation->($socket, pack 'S Z108', AF_UNIX, '/proc/self/fd/' . fileno($directory) . '/relay') ? $socket : undef;
}

sub open_connection {
    return socket_for(sub { connect $_[0], $_[1] });
}

# The relay outlives this srun, so it keeps none of its files and leaves its process group.
sub become_relay {
    my ($ssctl, $listener) = @_;
    require POSIX;
    POSIX::setsid();
    open STDIN, '<&', $listener;
    open STDOUT, '>', path('.log');
    open STDERR, '>&', \*STDOUT;
    opendir my $descriptors, '/proc/self/fd' or return;
    POSIX::close($_) for grep { /\A\d+\z/ && $_ > 2 } readdir $descriptors;
    POSIX::sigprocmask(POSIX::SIG_SETMASK(), POSIX::SigSet->new);
    @ENV{qw(SSCTL_OPTS MALLOC_ARENA_MAX)} = ("$JVM_OPTIONS " . ($ENV{SSCTL_OPTS} // ''), 1);
    return exec $ssctl, qw(slurm srun --surestate-relay);
}

# Binds the socket first, so that all sruns that arrive during the start wait for the same process.
sub start {
    my ($ssctl) = @_;
    unlink path('');
    my $listener = socket_for(sub { bind $_[0], $_[1] and listen $_[0], BACKLOG }) or return;
    my $connection = open_connection();
    my $child = fork // return;
    if (!$child) {
        become_relay($ssctl, $listener) if !(fork // 1);
        kill KILL => $$;
    }
    waitpid $child, 0;
    return $connection;
}

sub is_ready {
    my ($connection) = @_;
    my $count = -1;
    while ($count < 0) {
        vec(my $readable = '', fileno $connection, 1) = 1;
        $count = select $readable, undef, undef, START_SECONDS;
    }
    my $greeting = '';
    sysread $connection, $greeting, 1 if $count;
    return $greeting eq RELAY_READY;
}

# Returns a connection that takes one step, or nothing.
sub connection {
    my ($ssctl) = @_;
    for (1 .. ATTEMPTS) {
        my $has_started;
        my $connection = open_connection() || do {
            open my $lock, '>>', path('.lock') or return;
            flock $lock, LOCK_EX;
            return if has_failed();
            open_connection() || ($has_started = start($ssctl));
        };
        return $connection if $connection && is_ready($connection);
        last if $has_started;
    }
    touch(path('.failed'));
    return;
}

1;
