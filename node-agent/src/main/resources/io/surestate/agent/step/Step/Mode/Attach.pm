# surestate-step attach ID PLAN-BYTES INPUT-BYTES: starts the ranks on another node than srun's, unless an earlier call
# did, and copies their output. Their supervisor is a daemon that outlives this process, so a step survives a leader change.
package Step::Mode::Attach;
use strict;
use warnings;
use Fcntl qw(LOCK_EX LOCK_NB LOCK_SH LOCK_UN O_CREAT O_RDWR S_IFIFO);
use Linux qw(AT_FDCWD);
use Step::Job qw(fail);
use Step::Process qw(KILLED POLL_SECONDS TERMINATED pause read_input ready);
use Step::Protocol qw(CHUNKS_MARKER INPUT_FILE PLAN_FILE);
use Step::Supervisor;
use Syscalls qw(call try_call);

use constant { JOB_STOP_POLLS => 50, SHORT_POLLS => 50, SHORT_POLL_SECONDS => 0.002 };

# The daemon also stores its exit code if the supervisor fails. It holds the lock until then.
my ($daemon, $daemon_directory, @held_by_daemon) = (0);
END { $daemon_directory->store('status', $?) if $daemon == $$ && !$daemon_directory->is_gone }

sub main {
    my ($class, $directory, @sizes) = @_;
    my ($plan, $input) = map { read_input($_) } @sizes;
    my $self = bless { directory => $directory, unbuffered => index($plan, "\0unbuffered ") >= 0 }, $class;
    $SIG{TERM} = sub { $self->{signalled} = 1 };
    $directory->add_process('attached', $$);
    try_call(mknodat => AT_FDCWD, $directory->path($_), S_IFIFO | 0600, 0) for qw(out err);
    $self->{pipes} = [ map { [ $self->open_file($_) ] } qw(out err) ];
    $self->start_daemon($plan, $input);
    @{$self}{qw(wanted chunk_bytes)} = $plan =~ /\Aoutput-chunks (\d+) (\d+)\0/;
    return $self->relay;
}

# A pipe is opened for writing too, so that neither side sees an end when the other goes.
sub open_file {
    my ($self, $name, $flags) = @_;
    my $path = $self->{directory}->path($name);
    sysopen my $file, $path, O_RDWR | ($flags // 0), 0600 or fail("$path: $!");
    return $file;
}

sub start_daemon {
    my ($self, $plan, $input) = @_;
    my ($directory, $pipes, $lock) = (@{$self}{qw(directory pipes)}, $self->open_file(lock => O_CREAT));
    return if $directory->is_stop_requested || !flock($lock, LOCK_EX | LOCK_NB) || !mkdir $directory->path('started');
    $directory->store(PLAN_FILE, $plan);
    $directory->store(INPUT_FILE, $input);
    # This call learns of the daemon's end through a pipe, whereas later calls poll the lock.
    pipe $self->{daemon_end}, my $alive or fail("pipe: $!");
    my $child = fork // fail("fork: $!");
    return waitpid $child, 0 if $child;
    call('setsid');
    exit 0 if fork // fail("fork: $!");
    open STDIN, '<', '/dev/null';
    open STDOUT, '>&', $pipes->[0][0];
    open STDERR, '>&', $pipes->[1][0];
    # This frees two descriptors for PMI_FD, since sh can redirect only those up to 9.
    @{$pipes} = ([ \*STDOUT ], [ \*STDERR ]);
    ($daemon, $daemon_directory, @held_by_daemon) = ($$, $directory, $lock, $alive);
    my ($code, $polls) = (Step::Supervisor->new($directory)->run, 0);
    pause(++$polls < SHORT_POLLS ? SHORT_POLL_SECONDS : POLL_SECONDS) while !$directory->is_gone && ready(read => 0, @{$pipes});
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
    my ($self) = @_;
    my ($directory, $lock) = ($self->{directory}, $self->open_file(lock => O_CREAT));
    local $| = 1;
    print "\0", CHUNKS_MARKER, "\0";
    while (!delete $self->{signalled} || await_job_stop($directory)) {
        # Standard input ends when the agent is gone.
        return KILLED if ready(read => 0, [ \*STDIN ]);
        my $ended = flock $lock, LOCK_SH | LOCK_NB;
        next if $self->send_chunk;
        return $directory->load('status') // KILLED if $ended;
        ready(read => POLL_SECONDS, @{ $self->{pipes} }, map { [$_] } \*STDIN, $self->{daemon_end} // ());
    }
    return TERMINATED;
}

# Returns at most so much of the output and of the errors, without waiting.
sub read_pipes {
    my ($self, $bytes) = @_;
    my @texts = ('', '');
    sysread $self->{pipes}[$_][0], $texts[$_], $bytes for grep { ready(read => 0, $self->{pipes}[$_]) } 0, 1;
    return @texts;
}

# Returns whether there was something to send. srun acknowledges each chunk with one byte.
sub send_chunk {
    my ($self) = @_;
    my $file = $self->{chunk_file} //= $self->open_file(chunk => O_CREAT);
    # An earlier call of attach may not have noticed the end of its stream.
    1 while !flock($file, LOCK_EX) && $!{EINTR};
    my ($number, $body) = $self->take_chunk($file);
    flock $file, LOCK_UN;
    return 0 if !length $body;
    print pack('Q>', $number), $body;
    read_input(1);
    $self->{wanted} = $number + 1;
    return 1;
}

# Returns the number and the body of the first chunk that srun has not acknowledged. The file keeps them for the next call.
sub take_chunk {
    my ($self, $file) = @_;
    sysseek $file, 0, 0;
    sysread $file, my $stored, -s $file || 0;
    my ($number, $body) = length $stored ? unpack 'Q> N/a', $stored : (0, '');
    my $acknowledged = $number < $self->{wanted};
    return ($number, $body) if !$acknowledged && length $body;
    $number = $self->{wanted} if $acknowledged;
    my @texts = $self->read_pipes($self->{chunk_bytes});
    my $continues = !$self->{unbuffered} || ready(read => 0, @{ $self->{pipes} }) ? 1 : 0;
    $body = (grep { length } @texts) ? pack('C N N a* a*', $continues, (map { length } @texts), @texts) : '';
    sysseek $file, 0, 0;
    syswrite $file, pack 'Q> N/a', $number, $body if $acknowledged || length $body;
    return ($number, $body);
}

1;
