#!/usr/bin/env perl
# Supervises one run of a hook. It outlives the daemon that started it, so the time limit holds and the hook's output has a reader.
#   perl -e THIS SECONDS BYTES LOCK PROGRAM [RECORD]    with the hook's standard input in HOOK_INPUT
# Prints how the hook ended, the last BYTES of its standard error and those of its standard output, separated by NUL.
# RECORD, a file in the directory LOCK, gets the same while the lock is held, after a line with the sum of its bytes and the idempotency key.
use strict;
use warnings;
use Fcntl qw(LOCK_EX LOCK_NB O_CREAT O_SYNC O_TRUNC O_WRONLY);
use IO::Handle;
use POSIX qw(WNOHANG);

use constant { STEP_SECONDS => 0.02, KILL_SECONDS => 1, READ_BYTES => 65536 };

my ($seconds, $bytes, $lock, $program, $record_path) = @ARGV;
my $input = delete $ENV{HOOK_INPUT} // '';

# Monotonic.
sub now { return (POSIX::times())[0] / POSIX::sysconf(POSIX::_SC_CLK_TCK()) }

sub pause { return select undef, undef, undef, STEP_SECONDS }

# Programs do not inherit the lock, so a daemon that the hook leaves does not hold it. A full disk may have left nothing to lock.
sub take_lock {
    open my $file, '<', $lock or return;
    my $until = now() + $seconds + 2 * KILL_SECONDS;
    until (flock $file, LOCK_EX | LOCK_NB) {
        print "busy\0\0" and exit if now() > $until;
        pause();
    }
    return $file;
}

my $locked = take_lock();

# Returns the pid of a process that shares the lock, and a pipe on which it expects the hook's pid. If the pipe closes because this
# supervisor has ended, it kills the hook's process group, and keeps the lock until that is gone.
sub start_guard {
    pipe my $from, my $to or die "pipe: $!\n";
    my $pid = fork // die "fork: $!\n";
    return $pid, $to if $pid;
    POSIX::setsid();
    close $_ for $to, \*STDOUT, \*STDERR;
    my ($group) = readline $from;
    pause() while $group && kill KILL => -$group;
    return POSIX::_exit(0);
}

# A shutdown sends SIGTERM to every process, and then leaves time for the record.
my $terminated;
$SIG{TERM} = sub { $terminated = 1 } if $record_path;
my ($guard, $to_guard) = start_guard();

# Returns the hook's pid, and the pipes of its input, output and errors.
sub start {
    pipe my $in, my $to_hook or die "pipe: $!\n";
    pipe my $output, my $out_end or die "pipe: $!\n";
    pipe my $errors, my $err_end or die "pipe: $!\n";
    my $pid = fork // die "fork: $!\n";
    if (!$pid) {
        POSIX::setsid();
        syswrite $to_guard, $$;
        open STDIN, '<&', $in and open STDOUT, '>&', $out_end and open STDERR, '>&', $err_end or POSIX::_exit(126);
        no warnings 'exec';
        exec { $program } $program;
        my $status = $! == POSIX::ENOENT() ? 127 : 126;
        syswrite STDERR, "$program: $!\n";
        POSIX::_exit($status);
    }
    return $pid, $to_hook, $output, $errors;
}

my ($hook, $in_end, $out, $err) = start();
$SIG{PIPE} = 'IGNORE';
fcntl $in_end, Fcntl::F_SETFL(), Fcntl::O_NONBLOCK();

my @outputs = map { { from => $_, tail => '' } } $err, $out;

# Feeds the hook and reads from it once. Returns whether there was output.
sub exchange {
    my ($wait) = @_;
    if ($in_end) {
        substr $input, 0, syswrite($in_end, $input) // 0, '';
        undef $in_end unless length $input;
    }
    my @open = grep { $_->{from} } @outputs;
    my $ready = '';
    vec($ready, fileno $_->{from}, 1) = 1 for @open;
    return 0 if select($ready, undef, undef, $wait) <= 0;
    for my $output (grep { vec $ready, fileno $_->{from}, 1 } @open) {
        delete $output->{from} unless sysread $output->{from}, $output->{tail}, READ_BYTES, length $output->{tail};
        $output->{tail} = substr $output->{tail}, -$bytes if length $output->{tail} > $bytes;
    }
    return 1;
}

# Returns the result, and replaces the record by it.
sub conclude {
    my ($how) = @_;
    my $result = join "\0", $how, map { $_->{tail} =~ tr/\0/ /r } @outputs;
    $record_path and sysopen my $file, "$record_path.tmp", O_WRONLY | O_CREAT | O_TRUNC | O_SYNC, 0600 or return $result;
    syswrite $file, unpack('%32C*', $result) . " $ENV{SURESTATE_IDEMPOTENCY_KEY}\n$result";
    rename "$record_path.tmp", $record_path and $locked and $locked->sync;
    return $result;
}

# Returns how the hook ended, or nothing at its time limit. A hook that announces a reboot may never end, so that is recorded at once.
sub await_hook {
    my ($until, $announced) = (now() + $seconds);
    while (waitpid($hook, WNOHANG) != $hook) {
        return '' if now() > $until;
        $announced = conclude('running') if exchange(STEP_SECONDS) && !$announced && $outputs[1]{tail} =~ /"rebooting"\s*:\s*true[^}]*\}/;
    }
    return 'exit ' . ($? >> 8) unless $? & 127;
    sleep KILL_SECONDS if $record_path && $? == POSIX::SIGTERM() && !$terminated;    # The signal may reach the hook first.
    return $terminated && $? == POSIX::SIGTERM() ? 'shutdown' : 'signal ' . ($? & 127);
}

my $end = await_hook();
kill KILL => -$hook;
kill KILL => $hook unless $end;

# A process that has left the hook's session may write for ever, or never close its end.
for (1 .. 32) { exchange(0) or last }
my $result = conclude($end || 'timeout');

my $until = now() + KILL_SECONDS;
pause() while (waitpid($hook, WNOHANG), kill 0, -$hook) && !$end && now() < $until;
# A hook that is stuck in the kernel keeps its guard, so that further runs do not pile up behind it.
waitpid $guard, 0 if ($end || !kill 0, -$hook) && kill KILL => $guard;
print $result;
