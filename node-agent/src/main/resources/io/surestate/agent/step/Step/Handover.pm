# Leaves a step to ssctl without letting the JVMs of waiting steps fill the job's memory. A few start at once. Each further one starts
# when it is the first of its queue, and the next follows when it has its CPUs and GPUs. The JVM needs to know nothing of this.
package Step::Handover;
use strict;
use warnings;
use Fcntl qw(F_SETFD);
use Step::Files qw(slurp);
use Step::Job qw(memory_mebibytes uptime);
use Step::Park ();
use Step::Process qw(POLL_SECONDS pause);
use Step::Protocol qw(SLOTS_FILE WAITED_VARIABLE);
use Step::Queue ();
use Step::Slots ();
use Step::SrunOptions ();

# One JVM for so much of the job's memory needs no turn.
use constant { MEBIBYTES_PER_JVM => 1024, JVMS_MAX => 64 };
# A process that has not opened the file of slots by then is no ssctl, but perhaps its parent.
use constant START_SECONDS => 30;

# The JVM inherits this file, and with it the lock.
my $permit;

sub take_permit {
    $permit = Step::Slots::open_file('jvms') or return 0;
    my $permits = int memory_mebibytes() / MEBIBYTES_PER_JVM;
    for my $byte (1 .. ($permits < JVMS_MAX ? $permits : JVMS_MAX)) {
        return fcntl $permit, F_SETFD, 0 if Step::Slots::try_byte($permit, $byte);
    }
    return 0;
}

# Returns what the kernel says of each descriptor by which a process has the file of slots open.
sub slot_descriptors {
    my ($pid) = @_;
    opendir my $descriptors, "/proc/$pid/fd" or return;
    return map { slurp("/proc/$pid/fdinfo/$_") // () } grep { (readlink("/proc/$pid/fd/$_") // '') =~ m{/${\ SLOTS_FILE}\z} } readdir $descriptors;
}

sub is_waiting {
    my ($pid, $slots, $began) = @_;
    return 0 if (slurp("/proc/$pid/stat") // ') Z ') =~ /\) Z [^)]*\z/;
    # A lock outside an attempt is one that the step keeps.
    my $descriptors = Step::Slots::exclusively($slots, sub { join '', slot_descriptors($pid) });
    return $descriptors ? $descriptors !~ /^lock:/m : uptime() - $began < START_SECONDS;
}

# Forks a process that keeps this one's ticket for as long as it waits.
sub keep_turn {
    my $srun = $$;
    my $child = fork // return;
    return waitpid $child, 0 if $child;
    exit 0 if fork // 1;
    close $_ for *STDIN, *STDOUT, *STDERR;
    my ($slots, $began) = (scalar Step::Slots::open_file(), uptime());
    pause(POLL_SECONDS) while $slots && is_waiting($srun, $slots, $began);
    Step::Queue::leave();
    exit 0;
}

# Returns when this process may become ssctl.
sub await_turn {
    my ($options) = @_;
    if (!take_permit()) {
        Step::Queue::await_turn(Step::SrunOptions::queue_name($options), $options->{immediate}) or Step::Queue::await_last_attempt();
        Step::Park::release_start_lock();
        keep_turn();
    }
    Step::Queue::announce();
    my $millis = int 1000 * Step::Queue::seconds_waited();
    $ENV{ +WAITED_VARIABLE } = $millis if $millis;
    return;
}

1;
