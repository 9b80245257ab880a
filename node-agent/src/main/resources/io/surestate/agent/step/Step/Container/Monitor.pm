# Runs the two processes of a container, which is a mount namespace, within a user namespace unless the account is root.
# The holder builds the container and keeps its namespaces alive. The monitor, outside them, ends the container when no
# step uses it any more.
package Step::Container::Monitor;
use strict;
use warnings;
use Linux qw(PR_SET_CHILD_SUBREAPER);
use POSIX ();
use Step::Container;
use Step::Container::Rootfs;
use Step::Files qw(encode_fields read_fields);
use Step::Job qw(scripts_directory);
use Step::Process qw(POLL_SECONDS pause);
use Step::Tree qw(all_processes);
use Syscalls qw(call parent_of);

use constant KILL_POLLS => 250;

sub remove {
    my ($path) = @_;
    # An overlay's work directory has no permissions, and nor may those of an image.
    system 'sh', '-c', 'rm -rf --one-file-system -- "$0" 2>/dev/null || { chmod -R u+rwX -- "$0"; rm -rf --one-file-system -- "$0"; }', $path;
    return;
}

sub members {
    my ($holder) = @_;
    my $namespace = readlink "/proc/$holder/ns/mnt" // return;
    return if $namespace eq readlink '/proc/self/ns/mnt';
    return grep { $_ != $holder && (readlink("/proc/$_/ns/mnt") // '') eq $namespace } all_processes();
}

# Kills what the ranks have left in the container, then squashfuse and the holder.
sub kill_container {
    my ($holder) = @_;
    for (1 .. KILL_POLLS) {
        kill KILL => members($holder) or last;
        pause(Step::Container::POLL_SECONDS);
    }
    kill KILL => -$holder, $holder;
    1 while wait > 0;
    return;
}

sub hold {
    my ($container, $request, $description, $report, $lifeline) = @_;
    setpgrp;
    # squashfuse inherits this, since the ranks need their files until the end of their grace period.
    $SIG{TERM} = 'IGNORE';
    my @fields = eval { Step::Container::Rootfs::build($container->directory, parent_of(scripts_directory()) . '/mounts', $request, $description) };
    print {$report} encode_fields(@fields ? (@fields, "pid $$") : 'error ' . $@ =~ s/\n\z//r);
    close $report;
    sysread $lifeline, my $unused, 1;
    return POSIX::_exit(0);
}

sub monitor {
    my ($container, $alive, $request, $description, $report) = @_;
    POSIX::setsid();
    exit 0 if fork // exit 1;
    open STDIN, '<', '/dev/null';
    open $_, '>', '/dev/null' for \*STDOUT, \*STDERR;
    call(prctl => PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
    my $job_stops;
    $SIG{TERM} = sub { $job_stops = 1 };
    pipe my $lifeline, my $own_end or exit 1;
    my $holder = fork // exit 1;
    if (!$holder) {
        close $_ for $own_end, $alive;
        hold($container, $request, $description, $report, $lifeline);
    }
    close $report;
    my $lock;
    until ($lock) {
        pause(POLL_SECONDS);
        next if $container->is_used($job_stops);
        $lock = Step::Container::lock_all();
        undef $lock if $container->is_used($job_stops);
    }
    kill_container($holder);
    remove($container->directory . ($container->stored_image ? '/work' : ''));
    close $alive;
    exit 0;
}

# Returns the fields that describe the started container.
sub create {
    my ($container, $lock, $request, $description) = @_;
    my $alive = $container->mark_running;
    pipe my $result, my $report or die "pipe: $!\n";
    my $child = fork // die "fork: $!\n";
    if (!$child) {
        close $_ for $lock, $result;
        monitor($container, $alive, $request, $description, $report);
    }
    close $_ for $report, $alive;
    waitpid $child, 0;
    return read_fields($result);
}

1;
