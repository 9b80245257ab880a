# surestate-step lead ID DESCRIPTORS WORD...: is srun while a step runs on its own node alone. It starts the supervisor, passes on
# signals and input, and records the start and the end. The descriptors show the agent that srun lives, so no other process may keep
# them. The words are the command line by which scripts find srun, as with pkill -f.
package Step::Mode::Lead;
use strict;
use warnings;
use Step::Files qw(append_file by_kind fields_in write_file);
use Step::Job qw(fail log_step stop_grace_seconds uptime);
use Step::Process qw(HUNG_UP INTERRUPTED TERMINATED exit_code_of signal_of);
use Step::Protocol qw(CONTROL_FILE INPUT_FILE INPUT_SUFFIX PLAN_FILE RUNNING_FILE STOP_FILE STOP_MARGIN_SECONDS);

use constant WHOLE_INPUT_BYTES_MAX => 4 << 20;
my %NUMBERS = (INT => 2, USR1 => 10, USR2 => 12);
my %EXIT_CODES = (HUP => HUNG_UP, INT => INTERRUPTED, TERM => TERMINATED);

my ($directory, $plan, $number, $signalled, $interrupted_at, $descriptors);

sub forward {
    my ($signal) = @_;
    return append_file($directory->path(CONTROL_FILE), "signal $NUMBERS{$signal}\n");
}

sub stop {
    my ($signal) = @_;
    return if $signalled;
    $signalled = $EXIT_CODES{$signal};
    log_step(cancel => $number);
    write_file($directory->path(STOP_FILE));
    return alarm STOP_MARGIN_SECONDS + stop_grace_seconds();
}

# The plan has the reactions to a first SIGINT, and to one that follows within a second.
sub interrupt {
    my ($forwards, $ends, $message) = split / /, $plan->{interrupt}[ uptime() - ($interrupted_at // 0) > 1 ? 0 : 1 ], 3;
    $interrupted_at = uptime();
    warn "$message\n";
    forward('INT') if $forwards;
    return $ends && stop('INT');
}

sub end_step {
    my ($code) = @_;
    unlink $directory->path(RUNNING_FILE);
    log_step(end => $number, $signalled // $code);
    exit($signalled // $code);
}

# Each rank can read a short input from a file. Any other is streamed by a child, whose pid this returns.
sub open_input {
    my ($path) = @_;
    if (length $path) {
        open STDIN, '<', $path or fail("--input: $path (expected: a readable file)", 2);
    }
    if (-f STDIN ? -s _ > WHOLE_INPUT_BYTES_MAX : readlink('/proc/self/fd/0') ne '/dev/null') {
        $directory->store(PLAN_FILE, "stream 1\0", $directory->load(PLAN_FILE));
        return start_child(sub {
            $SIG{$_} = 'IGNORE' for qw(TTIN QUIT), keys %NUMBERS;
            require Step::Mode::Feed;
            Step::Mode::Feed::feed_all(Step::Directory->create($directory->id . INPUT_SUFFIX));
        });
    }
    local $/ = undef;
    return $directory->store(INPUT_FILE, readline STDIN);
}

sub start_child {
    my ($work) = @_;
    my $child = fork // fail("fork: $!");
    return $child if $child;
    for (split /,/, $descriptors) {
        open my $inherited, '<&=', $_ or next;
    }
    exit $work->();
}

# Returns the supervisor's wait status, and whether the input broke off. That stops the ranks, which would wait for the rest for ever.
sub await_step {
    my ($supervisor, $feeder) = @_;
    my $input_failed;
    while ((my $ended = wait) != $supervisor) {
        last if $ended < 0;
        next if $ended != ($feeder // 0) || !$? || exit_code_of($?) == TERMINATED || exit_code_of($?) == HUNG_UP;
        $input_failed = 1;
        write_file($directory->path(STOP_FILE));
    }
    return ($?, $input_failed);
}

sub main {
    (undef, $directory, $descriptors) = @_;
    ($plan, $number) = (by_kind(fields_in($directory->path(PLAN_FILE))), $directory->id =~ /(\d+)\z/);
    my ($feeder) = map { open_input($_) } @{ $plan->{'copy-input'} // [] };
    my %handlers = (HUP => \&stop, TERM => \&stop, INT => $plan->{interrupt} ? \&interrupt : \&stop, QUIT => sub { },
        USR1 => \&forward, USR2 => \&forward, ALRM => sub { end_step(TERMINATED) });
    $SIG{$_} = $handlers{$_} for grep { !$EXIT_CODES{$_} || ($SIG{$_} // '') ne 'IGNORE' } keys %handlers;
    $directory->store(RUNNING_FILE);
    log_step(start => $number, $plan->{record}[0]);
    my ($status, $input_failed) = await_step(start_child(sub { exec $0, 'run', $directory->id or fail("$0: $!") }), $feeder);
    log_step(abort => $number) if signal_of($status);
    return end_step($input_failed ? 1 : exit_code_of($status));
}

1;
