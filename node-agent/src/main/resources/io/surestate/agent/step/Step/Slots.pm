# Locks the CPUs of a step and gives it its number, in the file that it shares with the Java class Slots.
package Step::Slots;
use strict;
use warnings;
use Fcntl qw(F_SETLK F_SETLKW F_UNLCK F_WRLCK O_CREAT O_RDWR SEEK_SET);
use Step::Files qw(touch);
use Step::Job qw(refuse state_directory step_directory step_id);
use Step::Protocol qw(RUNNING_FILE SLOTS_FILE SLOTS_PER_KIND);

sub open_file {
    my ($name) = @_;
    sysopen my $file, state_directory() . '/' . ($name // SLOTS_FILE), O_RDWR | O_CREAT or return;
    return $file;
}

# The layout is that of struct flock on 64-bit Linux. A length of 0 means all bytes from the start.
sub lock_bytes {
    my ($file, $command, $type, $start, $length) = @_;
    return fcntl $file, $command, my $range = pack 's s x4 q q i x4', $type, SEEK_SET, $start, $length, 0;
}

sub try_byte {
    my ($file, $position) = @_;
    return lock_bytes($file, F_SETLK, F_WRLCK, $position, 1);
}

# Returns the result of some work, during which no other srun takes or gives back slots. Byte 0 ensures that.
sub exclusively {
    my ($slots, $work) = @_;
    until (lock_bytes($slots, F_SETLKW, F_WRLCK, 0, 1)) {
        $!{EINTR} or refuse("the job's CPUs cannot be locked: $!");
    }
    my $result = $work->();
    lock_bytes($slots, F_SETLK, F_UNLCK, 0, 1);
    return $result;
}

sub release_cpus {
    my ($slots) = @_;
    return lock_bytes($slots, F_SETLK, F_UNLCK, 1, 0);
}

# Returns the first of these nodes on which it has locked so many CPUs, or undef.
sub take_cpus {
    my ($slots, $existing, $wanted, @nodes) = @_;
    return exclusively($slots, sub {
        for my $node (@nodes) {
            my $missing = $wanted;
            for my $cpu (1 .. $existing) {
                return $node if try_byte($slots, 2 * SLOTS_PER_KIND * $node + $cpu) && !--$missing;
            }
            release_cpus($slots) if $missing < $wanted;
        }
        return;
    });
}

# Returns the step's number, whose directory then exists. The content of the file is the next number.
sub claim_step {
    my ($slots) = @_;
    return exclusively($slots, sub {
        sysread $slots, my $next, 16;
        my $number = $next =~ /\A([0-9]{1,10})/ ? $1 : 0;
        until (mkdir step_directory(step_id($number))) {
            -d step_directory(step_id($number)) or refuse(step_directory(step_id($number)) . ': cannot be created');
            $number++;
        }
        touch(step_directory(step_id($number)) . '/' . RUNNING_FILE);
        sysseek $slots, 0, SEEK_SET;
        syswrite $slots, $number + 1;
        return $number;
    });
}

1;
