# Lets an srun that has nothing to do give up its memory. A parked srun is the program surestate-park (see the Java class ParkProgram)
# under the same pid, and becomes srun again when one of its files is readable. Parking keeps the variables, the standard streams, the
# locks and an alarm. All else is passed in a first argument, whose keys must keep their meaning across upgrades of the agent.
#
# Only a few sruns of a job start or resume at one time. Each holds a start lock meanwhile, and the others wait for one while parked.
package Step::Park;
use strict;
## no critic (RequireUseWarnings) - An srun loads this module before it has a start lock, so it must be small.

my ($LOCK_EX, $LOCK_NB, $F_SETFD, $FD_CLOEXEC, $SIG_BLOCK, $SIG_UNBLOCK, $MASK_BYTES) = (2, 4, 2, 1, 0, 1, 8);
my %SIGNALS = (HUP => 1, INT => 2, QUIT => 3, USR1 => 10, USR2 => 12, ALRM => 14, TERM => 15, CHLD => 17);
my $RESUME = '--surestate-resume=';
my $START_LOCKS = 4;

my ($arguments, $start_lock, %resumed);
my $blocked = 0;

sub open_start_lock {
    my ($task_directory) = ($ENV{SURESTATE_HOSTFILE} // '') =~ m{\A(.*/)[^/]+/[^/]+\z}s or return;
    open my $lock, '+>>', "$task_directory.surestate-batch/start-" . $$ % $START_LOCKS or return;
    return $lock;
}

# Returns the user's arguments once this process has a start lock.
sub enter {
    my (@words) = @_;
    $arguments = \@words;
    if (@words && $words[0] =~ /\A$RESUME(.*)/) {
        %resumed = split /,/, $1;
        shift @words;
        ($start_lock, $blocked) = (file('lock'), 0 + $resumed{blocked});
        delete $ENV{PERL_BADLANG} if $resumed{badlang};
        for my $descriptor (split /:/, $resumed{awaited}) {
            open my $awaited, '<&=', $descriptor or next;
            close $awaited;
        }
    } else {
        $start_lock = open_start_lock();
        park({}, {}) if $start_lock && !flock $start_lock, $LOCK_EX | $LOCK_NB;
    }
    return @words;
}

# Returns a value that srun had when it parked, or undef.
sub value {
    my ($name) = @_;
    return $resumed{$name};
}

# Returns a file that srun had when it parked. Call it once for each.
sub file {
    my ($name) = @_;
    open my $file, '+<&=', $resumed{$name} or die "srun: $name: $!\n";
    fcntl $file, $F_SETFD, $FD_CLOEXEC;
    binmode $file;
    return $file;
}

# Call this before anything that may take long, and before a fork.
sub release_start_lock {
    undef $start_lock;
    return;
}

sub change_mask {
    my ($how) = @_;
    require Syscalls;
    return Syscalls::call(rt_sigprocmask => $how + 0, pack('Q', $blocked), 0, $MASK_BYTES);
}

# These signals stay pending from now on, and one that is pending ends the parking.
sub block_signals {
    my (@names) = @_;
    $blocked |= 1 << ($SIGNALS{$_} - 1) for @names;
    return change_mask($SIG_BLOCK);
}

# Delivers the pending signals, also those that came while srun was parked.
sub unblock_signals {
    change_mask($SIG_UNBLOCK) if $blocked;
    $blocked = 0;
    return;
}

sub pending_signals {
    open my $signals, '<&=', Syscalls::call(signalfd4 => -1, pack('Q', $blocked), $MASK_BYTES, 0) or return;
    return $signals;
}

# Takes numbers and files to keep, by name, and the files to wait for. Returns only if this node cannot park, and then the caller
# waits by itself. Without a file to wait for, srun waits only for a start lock.
sub park {
    my ($values, $files, @awaited) = @_;
    my $lock = $arguments && open_start_lock() or return;
    push @awaited, pending_signals() if $blocked;
    my %kept = (%{$files}, lock => $lock);
    my %is_kept = map { (fileno($_) => 1) } values %kept;
    my @bytes = map { ord('0') + fileno $_ } $lock, @awaited ? @awaited : $lock;
    return if grep { $_ > 255 } @bytes;
    my %state = ((map { defined $values->{$_} ? ($_ => $values->{$_}) : () } keys %{$values}), (map { $_ => fileno $kept{$_} } keys %kept),
        awaited => join(':', grep { !$is_kept{$_} } map { fileno $_ } @awaited), blocked => $blocked, badlang => !defined $ENV{PERL_BADLANG});
    # Perl has warned of a missing locale already.
    local $ENV{PERL_BADLANG} = $ENV{PERL_BADLANG} // 0;
    fcntl $_, $F_SETFD, 0 for values %kept, @awaited;
    exec { $0 =~ s{slurm/srun\z}{surestate-park}r } 'srun', pack('C*', @bytes), $^X, '-tXC0', $0, $RESUME . join(',', %state), @{$arguments};
    fcntl $_, $F_SETFD, $FD_CLOEXEC for values %kept, @awaited;
    return;
}

1;
