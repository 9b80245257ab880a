# surestate-step attach ID PLAN-BYTES INPUT-BYTES: starts the ranks on another node than srun's, unless an earlier call
# did, and copies their output. Their supervisor is a daemon that outlives this process, so a step survives a leader change.
package Step::Mode::Attach;
use strict;
use warnings;
use Fcntl qw(LOCK_EX LOCK_NB LOCK_SH O_RDWR);
use IO::Handle;
use IO::Select;
use POSIX ();
use Step::Job qw(fail);
use Step::Process qw(KILLED POLL_SECONDS READ_BYTES TERMINATED pause read_input);
use Step::Protocol qw(INPUT_FILE PLAN_FILE);
use Step::Supervisor;

use constant JOB_STOP_POLLS => 50;

# The daemon also stores its exit code if the supervisor fails. It holds the lock until then.
my ($daemon, $daemon_directory, $daemon_lock) = (0);
END { $daemon_directory->store('status', $?) if $daemon == $$ && !$daemon_directory->is_gone }

sub main {
    my (undef, $directory, @sizes) = @_;
    my ($plan, $input) = map { read_input($_) } @sizes;
    $directory->add_process('attached', $$);
    my @pipes = map { open_pipe($directory->path($_)) } qw(out err);
    if (!$directory->is_stop_requested && mkdir $directory->path('started')) {
        $directory->store(PLAN_FILE, $plan);
        $directory->store(INPUT_FILE, $input);
        start_daemon($directory, @pipes);
    }
    return relay($directory, @pipes);
}

# The pipe is opened for writing too, so that neither side sees an end when the other goes.
sub open_pipe {
    my ($path) = @_;
    POSIX::mkfifo($path, 0600);
    sysopen my $pipe, $path, O_RDWR or fail("$path: $!");
    return $pipe;
}

sub open_lock {
    my ($directory) = @_;
    open my $lock, '>>', $directory->path('lock') or fail($directory->path('lock') . ": $!");
    return $lock;
}

sub start_daemon {
    my ($directory, @pipes) = @_;
    my $lock = open_lock($directory);
    flock $lock, LOCK_EX;
    my $child = fork // fail("fork: $!");
    return waitpid $child, 0 if $child;
    POSIX::setsid();
    exit 0 if fork // fail("fork: $!");
    open STDIN, '<', '/dev/null';
    open STDOUT, '>&', $pipes[0];
    open STDERR, '>&', $pipes[1];
    ($daemon, $daemon_directory, $daemon_lock) = ($$, $directory, $lock);
    my $code = Step::Supervisor->new($directory)->run;
    pause(POLL_SECONDS) while !$directory->is_gone && IO::Select->new(@pipes)->can_read(0);
    exit $code;
}

# Waits to learn whether a SIGTERM is part of a stop of the job, whose last output is still to be copied.
sub await_job_stop {
    my ($directory) = @_;
    for (1 .. JOB_STOP_POLLS) {
        return 1 if $directory->is_job_stopping || $directory->has('status') || $directory->is_gone;
        pause(POLL_SECONDS);
    }
    return 0;
}

# Copies the daemon's output until it has ended, and returns its exit code.
sub relay {
    my ($directory, @pipes) = @_;
    my $lock = open_lock($directory);
    STDOUT->autoflush(1);
    my $sources = IO::Select->new([ $pipes[0], \*STDOUT ], [ $pipes[1], \*STDERR ], [ \*STDIN ]);
    my ($signalled, $ended);
    $SIG{TERM} = sub { $signalled = 1 };
    while (!$ended) {
        if ($signalled) {
            await_job_stop($directory) or return TERMINATED;
            $signalled = 0;
        }
        $ended = flock $lock, LOCK_SH | LOCK_NB;
        for ($sources->can_read($ended ? 0 : POLL_SECONDS)) {
            my ($from, $to) = @{$_};
            # Standard input ends when the agent is gone.
            $to or return KILLED;
            sysread $from, my $data, READ_BYTES;
            print {$to} $data;
        }
    }
    return $directory->load('status') // KILLED;
}

1;
