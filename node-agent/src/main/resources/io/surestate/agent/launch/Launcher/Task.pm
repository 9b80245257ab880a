# Runs one task to its end: starts its program, copies its output, and records its exit.
package Launcher::Task;
use strict;
use warnings;
use Exporter qw(import);
use Launcher::Common qw(attempt fail note read_plan readable refuse start_session);
use Launcher::Exec qw(attach_device_filter become);
use Linux qw(SIGXFSZ WNOHANG);

our @EXPORT_OK = qw(launch process_line);

use constant {
    READ_BYTES => 65536,
    # The end of a program whose children still write is noticed at most this late.
    LOOK_SECONDS => 1,
    READER_POLL_SECONDS => 0.02,
};

# This script appends its input to a file, and closes standard error once that is open. It outlasts a stop, to write the task's last lines.
my $COPIER = <<'END';
trap '' HUP INT TERM
[ -z "$SLURM_UMASK" ] || umask "$SLURM_UMASK"
case $1 in ?*/*) mkdir -p -- "${1%/*}" || exit ;; esac
[ "$2" = 0 ] || : >"$1"
[ "$3" = 0 ] && exec cat >>"$1" 2>/dev/null
exec perl -e 'while (sysread STDIN, $_, 65536) { flock STDOUT, 2; syswrite(STDOUT, $_) == length or exit 1; flock STDOUT, 8 } close STDOUT or exit 1' >>"$1" 2>/dev/null
END

my $FILE_LOST = "\nsurestate: cannot write the output file any more; this log continues\n";

# Returns the line of a task's record that identifies this process by its PID and start time.
sub process_line {
    my ($role) = @_;
    open my $file, '<', '/proc/self/stat' or exit(1);
    my $stat = <$file>;
    my $began = (split ' ', substr $stat, rindex($stat, ')') + 2)[19];
    # In a sandbox, $$ is not the PID that the agent sees.
    my ($pid) = split ' ', $stat;
    return "$role $pid $began\n";
}

# Returns the handle of a new file of an output, or undef.
sub create_part {
    my ($output, $number) = @_;
    mkdir 'out', 0700;
    my $created = open my $part, '>', sprintf 'out/%s.%09d', $output->{name}, $number;
    return $created ? $part : undef;
}

# Writes a task's output to rotated files. On a full disk, output is dropped until the next file so that the task never blocks.
# That file is then created at once, so that readers see the gap even if nothing follows.
sub append_log {
    my ($output, $part_bytes, $data) = @_;
    $output->{bytes} += length $data;
    while (length $data) {
        if (!$output->{left}) {
            my $number = $output->{number}++;
            unlink sprintf 'out/%s.%09d', $output->{name}, $number - $output->{parts} if $number >= $output->{parts};
            $output->{left} = $part_bytes;
            $output->{part} = create_part($output, $number);
        }
        my $piece = substr $data, 0, $output->{left}, '';
        $output->{left} -= length $piece;
        my $written = $output->{part} ? syswrite $output->{part}, $piece : 0;
        next if ($written // 0) == length $piece;
        $output->{part} = undef;
        create_part($output, $output->{number});
    }
    return;
}

# Returns when the reader last acknowledged, and how many bytes it has of each output.
sub acknowledged {
    open my $file, '<', 'acknowledged' or return 0;
    sysread $file, my $offsets, READ_BYTES;
    return ((stat $file)[9], unpack 'q>*', $offsets // '');
}

# Waits while more output would soon rotate away what an attached reader lacks. The end or the stop of the program ends the wait, and
# its last output then fits into a reserve. A reader that has been silent for too long is not awaited until it acknowledges again.
sub await_reader {
    my ($reader, $part_bytes, $has_ended, @outputs) = @_;
    my $window = ($outputs[0]{parts} - 1.25) * $part_bytes;
    my $is_behind = sub { grep { ($outputs[$_]{bytes} // 0) - ($reader->{read}[$_] // 0) > $window } keys @outputs };
    while ($is_behind->()) {
        (my $heard, @{ $reader->{read} }) = acknowledged();
        @{$reader}{qw(heard waited)} = ($heard, 0) if $heard != ($reader->{heard} // -1);
        last if !$is_behind->() || $reader->{waited} >= $reader->{seconds} || $has_ended->() || -e 'stop';
        select undef, undef, undef, READER_POLL_SECONDS;
        $reader->{waited} += READER_POLL_SECONDS;
    }
    return;
}

# Returns the CPU time of the processes that this one has waited for, and of those that they have waited for.
sub children_seconds {
    my (undef, undef, $user, $system) = times;
    return $user + $system;
}

# Notes how the program ended, if it has, and its CPU time.
sub ended {
    my ($leader, $record_file, $flags) = @_;
    my $cpu_before = children_seconds();
    return 0 if waitpid($leader, $flags) != $leader;
    # systemd makes this file when a shutdown begins, before it takes the network and the mounts away.
    syswrite $record_file, "shutdown\n" if -e '/run/nologin';
    # A failed write is ignored, because the output of the program's children must be read even if the disk is full.
    syswrite $record_file, sprintf "cpu %.0f\nexit %d %d\n", 1000 * (children_seconds() - $cpu_before), $? >> 8, $? & 127;
    return 1;
}

# Makes the record and the marks beside it outlast a power cut, so that a program that has ended does not run again.
sub sync_record {
    my ($record_file) = @_;
    require IO::Handle;
    $record_file->sync;
    for my $path (qw(. ..)) {
        open my $directory, '<', $path or next;
        $directory->sync;
    }
    return 1;
}

# Forks, into the plan's sandbox if it has one. Also returns its namespaces, or why it cannot be entered.
sub fork_for {
    my ($plan) = @_;
    my ($child, $namespaces, $error);
    for my $sandbox (@{ $plan->{sandbox} }) {
        $error = attempt(sub { Sandbox::isolating(sub { ($child, $namespaces) = Sandbox::fork_into($sandbox, 'create') }) });
    }
    return ($child // fork // exit(1), $namespaces, $error);
}

# The plan of a container describes its runtime, which is root. The writers of its output files have one of their own.
sub copier_plan {
    my ($plan) = @_;
    my %own = ((map { $_ => [] } keys %$plan), map { $_ => $plan->{$_} } qw(oom variable truncate lock));
    /\A(\w+) (.*)\z/s and push @{ $own{$1} }, $2 for @{ $plan->{copier} };
    return \%own;
}

# Starts the writer of an output file. It is a process of the task, so the path is opened with no other rights, view and limits.
sub start_copier {
    my ($plan, $output, $errors, $record_file) = @_;
    my ($file) = @{ $plan->{ $output->{name} } } or return;
    $plan = copier_plan($plan) if @{ $plan->{copier} };
    pipe my $input, $output->{copy} or exit(1);
    my ($copier, $namespaces, $error) = fork_for($plan);
    return $copier if $copier;
    open STDIN, '<&', $input or exit(1);
    open STDERR, '>&', $errors or exit(1);
    fail($error) if $error;
    # It may hang before it carries the task's token, and must not open the file after the task has ended.
    syswrite $record_file, process_line("$output->{name}-copier");
    start_session();
    attach_device_filter($plan->{door}[0], $_) for @{ $plan->{filter} };
    my @variables = ("PATH=$ENV{PATH}", 'LC_ALL=C.UTF-8', grep { /\A(?:SURESTATE_|SLURM_UMASK=0?[0-7]{1,3}\z)/ } @{ $plan->{variable} });
    my @modes = map { scalar grep { $_ eq $file } @$_ } @{$plan}{qw(truncate lock)};
    return become({ %$plan, variable => \@variables }, ['sh', '-c', $COPIER, 'sh', $file, @modes], namespaces => $namespaces);
}

# Copies both outputs until their last writer is gone, calling $look in between. Whenever the other one continues, the lengths of both
# are first added to the stream "order". In each new second, an output's length and the time are first added to its stream of times.
sub copy_outputs {
    my ($part_bytes, $look, $send, @outputs) = @_;
    local $SIG{PIPE} = 'IGNORE';
    my ($order, $previous) = ({ name => 'order', parts => 2 }, undef);
    while (my @open = grep { $_->{from} } @outputs) {
        my %is_ready = map { $_ => 1 } readable(LOOK_SECONDS, map { $_->{from} } @open);
        for my $output (grep { $is_ready{ $_->{from} } } @open) {
            my $data;
            if (!sysread $output->{from}, $data, READ_BYTES) {
                delete @$output{qw(from copy)};
                next;
            }
            if ($output->{copy} && !$send->($output->{copy}, $data)) {
                delete $output->{copy};
                $output->{warned} = 1;
                $data .= $FILE_LOST;
            }
            append_log($order, $part_bytes, pack 'Q>*', map { $_->{bytes} // 0 } @outputs) if $previous && $previous != $output;
            $previous = $output;
            append_log($output->{times}, $part_bytes, pack 'Q>*', $output->{bytes} // 0, $output->{time} = time) if time != ($output->{time} // 0);
            append_log($output, $part_bytes, $data);
        }
        $look->();
    }
    return;
}

# Waits for the writer of an output file, and records whether the file refused a write. The kill at the end of a task is no refusal.
sub await_copier {
    my ($output, $record_file, $part_bytes) = @_;
    waitpid $output->{copier}, 0;
    return if !($? >> 8) && ($? & 127) != SIGXFSZ;
    syswrite $record_file, "unwritten $output->{name}\n";
    append_log($output, $part_bytes, $FILE_LOST) if $output->{bytes} && !$output->{warned};
    return;
}

# Executes the task's program, unless there is an error, or the writers of its output files report one.
sub become_leader {
    my ($plan, $record_file, $namespaces, $error, $file_errors) = @_;
    note($record_file, process_line('leader'));
    # A process that marks the directory sees the leader in the record, or else this process sees the mark.
    kill KILL => $$ if -e 'stop' || -e 'fenced' || -e 'void';
    start_session();
    refuse($record_file, $error) if $error;
    # This reads to the end, because mkdir writes its message in parts.
    $error = '';
    1 while sysread $file_errors, $error, READ_BYTES, length $error;
    refuse($record_file, 'output file: ' . $error =~ s/\A\w+: (\d+: )?|\n//gr) if length $error;
    syswrite STDERR, "surestate: $_\n" for @{ $plan->{warning} };
    attach_device_filter($plan->{door}[0], $_) for @{ $plan->{filter} };
    return become($plan, $plan->{word}, namespaces => $namespaces, record => $record_file);
}

# Starts a task's program, the leader of a session of its own, and returns when it has ended.
sub launch {
    my ($record_file, $part_bytes) = @_;
    my %plan = read_plan();
    pipe my $out, my $out_end or exit(1);
    pipe my $err, my $err_end or exit(1);
    pipe my $file_errors, my $file_errors_end or exit(1);
    my ($leader, $namespaces, $error) = fork_for(\%plan);
    if (!$leader) {
        open STDOUT, '>&', $out_end or exit(1);
        # One pipe for one file keeps the exact order.
        open(STDERR, '>&', @{ $plan{stdout} } && !@{ $plan{stderr} } ? $out_end : $err_end) or exit(1);
        close $file_errors_end;
        become_leader(\%plan, $record_file, $namespaces, $error, $file_errors);
    }
    close $_ for $out_end, $err_end;
    my @outputs = map { +{ %$_, parts => $plan{parts}[0] // 2 } } { from => $out, name => 'stdout' }, { from => $err, name => 'stderr' };
    @$_{qw(times copier)} = ({ name => "$_->{name}-times", parts => 2 }, scalar start_copier(\%plan, $_, $file_errors_end, $record_file)) for @outputs;
    close $file_errors_end;
    my ($reader) = map { +{ seconds => $_ } } @{ $plan{reader} };
    # A full disk may later have no room for the directory, and so none for the sign of a gap.
    create_part($outputs[0], 0) if $reader;
    return follow($leader, $record_file, $part_bytes, $reader, @outputs);
}

# Copies the program's outputs until their last writer is gone, and records its end.
sub follow {
    my ($leader, $record_file, $part_bytes, $reader, @outputs) = @_;
    my ($ended_at, $synced);
    my $has_ended = sub { $ended_at ||= ended($leader, $record_file, WNOHANG) && time };
    my $look = sub {
        await_reader($reader, $part_bytes, $has_ended, @outputs) if $reader;
        $has_ended->();
        # Children of the program may keep its outputs open for long.
        $synced ||= sync_record($record_file) if $ended_at && abs(time - $ended_at) > LOOK_SECONDS;
    };
    # While the mark "flushing" exists the agent spares the copiers, so that the last output survives an outage of its file system.
    my $send = sub {
        mkdir 'flushing' if $ended_at;
        my $sent = syswrite $_[0], $_[1];
        rmdir 'flushing' if $ended_at;
        return $sent;
    };
    copy_outputs($part_bytes, $look, $send, @outputs);
    $ended_at || ended($leader, $record_file, 0);
    if (my @copied = grep { $_->{copier} } @outputs) {
        mkdir 'flushing';
        await_copier($_, $record_file, $part_bytes) for @copied;
        rmdir 'flushing';
    }
    note($record_file, "copied\n");
    sync_record($record_file);
    return;
}

1;
