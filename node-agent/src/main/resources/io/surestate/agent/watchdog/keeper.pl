#!/usr/bin/env perl
# The task watchdog: kills guarded tasks when the lease expires, even if the agent has died.
#   keeper.pl DIRECTORY [stay]     with "stay" there is always one, whoever starts it; else it leaves when nobody needs it
# In the directory's "state": a deadline in milliseconds since boot, the agent's process and its start, then one line for each guarded task: its token and its
# directory. In "deadline": the renewed deadline, twice, and the agent that wrote it.
# Files that change often are written in place: a task may have filled the disk.
# Once it runs, only its children write there: a write to a hung disk would keep it from killing.
# Only its children read the files of other processes in /proc, because such a read can hang with that process.
use strict;
use warnings;
use Fcntl qw(F_SETFL O_CREAT O_NONBLOCK O_WRONLY);

use constant {
    LOOK_SECONDS => 0.4,
    KILL_SECONDS => 0.05,
    MARK_WAITS => 20,
    READ_SECONDS => 0.1,
    READ_BYTES => 65536,
    WNOHANG => 1,
};

my ($home, $stay) = @ARGV;

# Nothing where it cannot be read.
sub text {
    my ($path) = @_;
    open my $file, '<', $path or return '';
    local $/ = undef;
    return <$file> // '';
}

sub overwrite {
    my ($path, $text) = @_;
    sysopen my $file, $path, O_WRONLY | O_CREAT or return 0;
    return (syswrite($file, $text) // 0) == length $text;
}

sub entries {
    my ($directory) = @_;
    opendir my $names, $directory or return;
    return map { "$directory/$_" } grep { !/\A\./ } readdir $names;
}

# Returns the state and the start time in the text of /proc/PID/stat.
sub parse_stat {
    my ($stat) = @_;
    my @fields = split ' ', substr $stat, rindex($stat, ')') + 1;
    return ($fields[0] // 'X', $fields[19] // '');
}

sub lives_since {
    my ($pid, $began) = @_;
    my ($state, $start) = parse_stat(text("/proc/$pid/stat"));
    return $state !~ /[ZX]/ && $start eq $began;
}

# Reads one file of each process, and calls $found with the PID and the line that $extract makes of its text. A read can hang with
# its process, so a child does the reading, and is replaced when it hangs. Returns the PIDs that were skipped for that reason.
sub read_each {
    my ($file, $extract, $found, @pids) = @_;
    my @skipped;
    while (@pids) {
        pipe my $from, my $to or last;
        my $reader = fork // last;
        if (!$reader) {
            close $from;
            syswrite $to, '.';
            syswrite $to, $extract->(text("/proc/$_/$file")) . "\n" for @pids;
            exit 0;
        }
        close $to;
        # The time limit begins when the child runs, however busy the machine is.
        sysread $from, my $begun, 1;
        my ($lines, $wanted) = ('', '');
        vec($wanted, fileno $from, 1) = 1;
        while (@pids && select(my $ready = $wanted, undef, undef, READ_SECONDS) > 0) {
            sysread $from, $lines, READ_BYTES, length $lines or last;
            $found->(shift @pids, "$1") while $lines =~ s/\A(.*)\n//;
        }
        push @skipped, shift @pids if @pids;
        kill KILL => $reader;
        1 while waitpid(-1, WNOHANG) > 0;
    }
    return @skipped, @pids;
}

# Returns the session leaders that the tasks have recorded. A reused PID names another session.
sub leaders {
    my (@tasks) = @_;
    my @claims = grep { m{/claim-[^/]*\z} && -f } map { entries($_->{directory}) } @tasks;
    my %began = map { text($_) =~ /^(?:leader|\w+-copier) (\d+) (\d+)\n/mg } @claims;
    my $drop_reused = sub { delete $began{ $_[0] } if length $_[1] && $_[1] ne $began{ $_[0] } };
    read_each(stat => sub { (parse_stat(@_))[1] }, $drop_reused, grep { -e "/proc/$_" } keys %began);
    return grep { $_ > 1 } keys %began;
}

# Returns the processes of a cgroup and of those below it.
sub processes_in {
    my ($group) = @_;
    return (grep { $_ } split /\n/, text("$group/cgroup.procs")), map { processes_in($_) } grep { -d } entries($group);
}

# Kills the processes in the cgroups of the tasks, and returns them.
sub kill_cgroups {
    my (@tasks) = @_;
    my @groups = map { m{\A(.*)/} } map { split /\n/, text("$_->{directory}/cgroup") } @tasks;
    my @pids = map { processes_in($_) } @groups;
    overwrite($_, '1') for grep { -e } map {"$_/cgroup.kill"} @groups;
    kill KILL => @pids;
    # This follows the kill, because a program that cannot fork would end by itself, and seem to have failed.
    overwrite($_, '0') for grep { -e } map {"$_/pids.max"} @groups;
    return @pids;
}

# Returns the parent and the session in the text of /proc/PID/status, unless all threads of the process have exited.
sub relatives {
    my ($status) = @_;
    my %field = $status =~ /^(State|Threads|PPid|NSsid):\s+(\w+)/mg;
    return !$field{State} || $field{State} =~ /[ZX]/ && $field{Threads} <= 1 ? '' : "$field{PPid} $field{NSsid}";
}

# Kills the sessions of the tasks with all their descendants. Returns these processes, and then all others.
sub kill_sessions {
    my (@tasks) = @_;
    my %leaders = map { $_ => 1 } leaders(@tasks);
    my (%session, %children, %killed);
    my $note = sub {
        my ($parent, $session) = split ' ', $_[1] or return;
        $session{ $_[0] } = $session;
        push @{ $children{$parent} }, $_[0];
    };
    read_each(status => \&relatives, $note, map { m{\A/proc/(\d+)\z} } entries('/proc'));
    # A leader dies first, so that it cannot exit by itself when its child is killed. It may not lead its session yet.
    kill KILL => keys %leaders, map { -$_ } keys %leaders;
    my @members = grep { $leaders{$_} || $leaders{ $session{$_} } } keys %session;
    while (my $pid = shift @members) {
        next if $killed{$pid}++;
        kill KILL => $pid;
        push @members, @{ $children{$pid} // [] };
    }
    return [ keys %killed ], [ grep { !$killed{$_} } keys %session ];
}

# Kills those of the processes that carry the token of a task. Returns them, and those whose environment could not be read.
sub kill_by_token {
    my ($pids, @tasks) = @_;
    my %tokens = map { $_->{token} => 1 } @tasks;
    my $carries = sub { scalar grep { $tokens{$_} } $_[0] =~ /(?:\A|\0)SURESTATE_TOKEN=([^\0]*)/g };
    my @killed;
    my @skipped = read_each(environ => $carries, sub { push @killed, $_[0] if $_[1] && kill KILL => $_[0] }, @$pids);
    return @killed, @skipped;
}

# Kills until no further process appears. Returns whether none is left, which is false while one cannot die.
sub kill_all {
    my (@tasks) = @_;
    my (%seen, @remaining);
    do {
        my ($members, $others) = kill_sessions(@tasks);
        @remaining = (@$members, kill_cgroups(@tasks));
        # The search may be slow, so it waits until all that is recorded has been killed.
        push @remaining, kill_by_token($others, @tasks) if !grep { !$seen{$_} } @remaining;
    } while (grep { !$seen{$_}++ } @remaining);
    return !@remaining;
}

# The child that writes marks, while it has not ended.
my $marker;

# Waits for the marks for at most a second.
sub mark {
    my (@tasks) = @_;
    return if $marker && !waitpid $marker, WNOHANG;
    $marker = fork;
    if (!$marker) {
        overwrite("$_->{directory}/fenced", '') for @tasks;
        exit 0 if defined $marker;
        return;
    }
    for (1 .. MARK_WAITS) {
        select undef, undef, undef, KILL_SECONDS;
        next if !waitpid $marker, WNOHANG;
        undef $marker;
        return;
    }
    return;
}

# A pipe whose lines a child writes to "beat". If that child dies, so does the watchdog, which is then replaced.
sub beats {
    pipe my $from, my $to or exit 1;
    my $child = fork // exit 1;
    if (!$child) {
        close $to;
        local $0 = 'surestate-keeper-beat';
        while (my $beat = <$from>) {
            overwrite('beat', $beat);
        }
        exit 0;
    }
    fcntl $to, F_SETFL, O_NONBLOCK;
    return $to;
}

# These are the child that runs kill_all, and the tokens of its tasks.
my ($killer, $killing);

# Begins or continues to kill the tasks, and waits for none of their processes. Returns whether they are gone.
sub fence {
    my (@tasks) = @_;
    # The marks come first, so that an agent that sees the tasks die knows why.
    mark(@tasks);
    kill_cgroups(@tasks);
    my $tokens = join ' ', map { $_->{token} } @tasks;
    if ($killer) {
        my $same = $tokens eq $killing;
        kill KILL => -$killer, $killer if !$same;
        return 0 if !waitpid $killer, WNOHANG;
        undef $killer;
        return 1 if $same && !$?;
    }
    ($killer, $killing) = (scalar fork, $tokens);
    return kill_all(@tasks) if !defined $killer;
    return 0 if $killer;
    setpgrp;
    exit(kill_all(@tasks) ? 0 : 1);
}

# Reads the deadline, the agent's PID and start time, and the tasks; nothing on a torn read.
sub heed {
    my ($deadline, $agent, @tasks) = split /\n/, text('state');
    # Not before: a task that is new in the state may have a newer lease.
    my ($renewed, $again, @renewer) = split ' ', text('deadline');
    return if !defined $agent || ($renewed // '') ne ($again // '');
    $deadline = $renewed if defined $renewed && $renewed > $deadline;
    my @agent = @renewer == 2 ? @renewer : split ' ', $agent;
    return ($deadline, \@agent, map { { token => $_->[0], directory => $_->[1] } } map { [split ' ', $_, 2] } @tasks);
}

# One round; false when there is nothing left to do.
sub round {
    my ($now) = @_;
    # No state has been written yet.
    return $stay if !-e 'state';
    my ($deadline, $agent, @tasks) = heed() or return 1;
    @tasks = () if @tasks && $now >= $deadline && fence(@tasks);
    return @tasks || $stay || lives_since(@$agent);
}

chdir $home or exit 1;
open STDIN, '<', '/dev/null';
open STDOUT, '>', '/dev/null';
open STDERR, '>', 'keeper.err' or open STDERR, '>', '/dev/null';
overwrite('/proc/self/oom_score_adj', '-900');
my $me = join ' ', $$, (parse_stat(text('/proc/self/stat')))[1];
my $beats = beats();
overwrite('pid', sprintf "%-40s\n", $me) or exit 1;
# Until a newer watchdog has taken over.
while (text('pid') =~ /\A\Q$me\E *\n/) {
    my ($seconds, $hundredths) = text('/proc/uptime') =~ /\A(\d+)\.(\d\d)/;
    my $now = "$seconds${hundredths}0";
    syswrite $beats, "$now\n";
    round($now) or exit 0;
    select undef, undef, undef, LOOK_SECONDS;
}
