# Keeps the sruns that wait for the same resources in line, so that only the first looks for them while the others are parked.
# Each has a ticket, which is a named pipe that it holds open, and waits for the end of the ticket before its own. The kernel
# closes that pipe however its srun ends. Steps that ask for different resources have different queues, so none blocks a smaller one.
package Step::Queue;
use strict;
use warnings;
use Fcntl qw(LOCK_EX O_CREAT O_NONBLOCK O_RDONLY O_RDWR SEEK_SET);
use Step::Job qw(refuse state_directory uptime);
use Step::Park ();
use Step::Protocol qw(ALLOCATION_FILE SLOT_POLL_MILLIS SLOT_SILENT_POLLS SLOT_WAIT_MESSAGE);

use constant { SILENT_SECONDS => SLOT_SILENT_POLLS * SLOT_POLL_MILLIS / 1000, PRIVATE_PIPE => 0010600 };

# This has the queue, the number of the ticket, the time at which the wait began, its limit in seconds, and whether it was announced.
my %wait;
my $ticket;

sub path {
    my ($name) = @_;
    return state_directory() . "/queue-$wait{queue}/$name";
}

# Leaves srun without a ticket if the job's directory takes none.
sub take_ticket {
    mkdir path(''), 0700;
    sysopen my $counter, path('last'), O_RDWR | O_CREAT or return;
    flock $counter, LOCK_EX;
    sysread $counter, my $previous, 16;
    my $number = ($previous || 0) + 1;
    sysseek $counter, 0, SEEK_SET;
    syswrite $counter, $number or return;
    require Syscalls;
    eval { Syscalls::call(mknodat => Syscalls::AT_FDCWD(), path($number), PRIVATE_PIPE, 0); 1 } or return;
    sysopen $ticket, path($number), O_RDWR or return;
    $wait{ticket} = $number;
    return;
}

# Returns the nearest earlier ticket whose srun still waits. Those of sruns that have given up stay until none is before them.
sub predecessor {
    my $number = $wait{ticket} // return;
    while (sysopen my $earlier, path(--$number), O_RDONLY | O_NONBLOCK) {
        return $earlier if !defined sysread $earlier, my $nothing, 1;
    }
    unlink map { path($_) } $number + 1 .. $wait{ticket} - 1;
    return;
}

sub seconds_waited {
    return defined $wait{began} ? uptime() - $wait{began} : 0;
}

# Prints Slurm's message once, when the wait has become long.
sub announce {
    return if $wait{announced} || seconds_waited() < SILENT_SECONDS;
    $wait{announced} = 1;
    vec(my $writable = '', fileno(STDERR) // return, 1) = 1;
    Step::Park::release_start_lock() if select(undef, $writable, undef, 0) < 1;
    warn SLOT_WAIT_MESSAGE . "\n";
    return;
}

# Returns early, or resumes, when the ticket ends or the message or the limit is due.
sub await_end_of {
    my ($earlier) = @_;
    my ($due) = sort { $a <=> $b } $wait{limit} // (), $wait{announced} ? () : SILENT_SECONDS;
    my $seconds = defined $due ? $due - seconds_waited() : undef;
    $seconds = 0 if $seconds && $seconds < 0;
    if (defined $seconds) {
        Step::Park::block_signals('ALRM');
        alarm 1 + int $seconds;
    }
    Step::Park::park(\%wait, { pipe => $ticket }, $earlier);
    cancel_alarm();
    Step::Park::release_start_lock();
    vec(my $awaited = '', fileno $earlier, 1) = 1;
    select $awaited, undef, undef, $seconds;
    return;
}

sub cancel_alarm {
    local $SIG{ALRM} = 'IGNORE';
    alarm 0;
    Step::Park::unblock_signals();
    return;
}

# Joins a queue, unless srun is in one. Returns true when it is the first there, and false if the limit in seconds passes before.
sub await_turn {
    my ($queue, $limit) = @_;
    if (!defined $wait{queue}) {
        %wait = (began => uptime(), %wait, queue => $queue, limit => $limit);
        take_ticket();
    }
    while (my $earlier = predecessor()) {
        return 0 if defined $wait{limit} && seconds_waited() >= $wait{limit};
        announce();
        await_end_of($earlier);
    }
    return 1;
}

# Takes srun from its queue to that of the steps whose limit has passed, and which so will not wait for resources.
sub await_last_attempt {
    undef $ticket;
    %wait = (began => $wait{began}, announced => 1);
    return await_turn('expired');
}

# Goes on with the wait in which srun parked.
sub resume {
    %wait = map { $_ => Step::Park::value($_) } qw(queue ticket began limit announced);
    $ticket = Step::Park::file('pipe');
    cancel_alarm();
    my $is_first = await_turn();
    refuse('the job has ended') if !-e state_directory() . '/' . ALLOCATION_FILE;
    return $is_first;
}

# Lets the next srun have its turn. Before its own turn, srun leaves its ticket as the link to the earlier ones.
sub leave {
    unlink path($wait{ticket}) if $ticket && !predecessor();
    undef $ticket;
    return;
}

1;
