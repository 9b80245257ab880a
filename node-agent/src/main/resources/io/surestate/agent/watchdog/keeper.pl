# The task watchdog: kills guarded tasks when the lease expires, even if the agent has died.
#   keeper.pl DIRECTORY [stay]     with "stay" there is always one, whoever starts it; else it leaves when nobody needs it
# In the directory's "state": a deadline in milliseconds since boot, the agent's process and its start, then one line for each guarded task: its token and its
# directory. In "deadline": the renewed deadline, twice, and the agent that wrote it.
# Files that change often are written in place: a task may have filled the disk.
# Once it runs, only its children write there: a write to a hung disk would keep it from killing.
use strict;
use warnings;
use Fcntl qw(F_SETFL O_CREAT O_NONBLOCK O_WRONLY);

use constant {
    LOOK_SECONDS => 0.4,
    KILL_SECONDS => 0.05,
    MARK_WAITS => 20,
    WNOHANG => 1,
};

my ($home, $stay) = @ARGV;

# Nothing where it cannot be read.
sub text {
    my ($path) = @_;
    open my $file, '<', $path or return '';
    local $/;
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

# Of a process: its session and its start time; nothing if it does not live.
sub look {
    my ($pid) = @_;
    my $stat = text("/proc/$pid/stat");
    my ($state, undef, undef, $session, @more) = split ' ', substr $stat, rindex($stat, ')') + 1;
    return !$state || $state =~ /[ZX]/ ? () : ($session, $more[15]);
}

sub lives_since {
    my ($pid, $began) = @_;
    my (undef, $start) = look($pid);
    return defined $start && $start eq $began;
}

# The session leaders that tasks recorded. A reused PID names another session.
sub leaders {
    my %leaders;
    for my $claim (grep { m{/claim-[^/]*\z} && -f } map { entries($_->{directory}) } @_) {
        for (split /\n/, text($claim)) {
            my ($pid, $began) = /\Aleader (\d+) (\d+)\z/ or next;
            $leaders{$pid} = 1 if !look($pid) || lives_since($pid, $began);
        }
    }
    return \%leaders;
}

# Processes in the control groups of tasks; with $choked, nothing forks in them any more.
sub grouped {
    my ($choked, @tasks) = @_;
    my @pids;
    for my $door (map { split /\n/, text("$_->{directory}/cgroup") } @tasks) {
        my ($group) = $door =~ m{\A(.*)/} or next;
        overwrite("$group/pids.max", '0') if $choked && -e "$group/pids.max";
        push @pids, map { split /\n/, text("$_/cgroup.procs") } $group, grep { -d } entries($group);
    }
    return grep { look($_) } @pids;
}

# Every live process of these tasks.
sub members {
    my ($choked, @tasks) = @_;
    my %tokens = map { $_->{token} => 1 } @tasks;
    my $leaders = leaders(@tasks);
    my %members = map { $_ => 1 } grouped($choked, @tasks);
    for my $pid (map { m{\A/proc/(\d+)\z} } entries('/proc')) {
        my ($session) = look($pid) or next;
        # A task that is about to lead its session does not do so yet.
        my $known = $leaders->{$session} || $leaders->{$pid};
        my @marks = $known ? () : text("/proc/$pid/environ") =~ /(?:\A|\0)SURESTATE_TOKEN=([^\0]*)/g;
        $members{$pid} = 1 if $known || grep { $tokens{$_} } @marks;
    }
    return keys %members;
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
}

# A pipe whose lines a child writes to "beat". If that child dies, so does the watchdog, which is then replaced.
sub beats {
    pipe my $from, my $to or exit 1;
    my $child = fork // exit 1;
    if (!$child) {
        close $to;
        $0 = 'surestate-keeper-beat';
        while (my $beat = <$from>) {
            overwrite('beat', $beat);
        }
        exit 0;
    }
    fcntl $to, F_SETFL, O_NONBLOCK;
    return $to;
}

sub fence {
    my (@tasks) = @_;
    # The marks come first, so that an agent that sees the tasks die knows why.
    mark(@tasks);
    my $choked = 0;
    while (my @members = members($choked, @tasks)) {
        kill KILL => @members;
        # Not before: a program that cannot fork any more would end by itself, and seem to have failed.
        $choked = 1;
        select undef, undef, undef, KILL_SECONDS;
    }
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
    if (@tasks && $now >= $deadline) {
        fence(@tasks);
        @tasks = ();
    }
    return @tasks || $stay || lives_since(@$agent);
}

chdir $home or exit 1;
open STDIN, '<', '/dev/null';
open STDOUT, '>', '/dev/null';
open STDERR, '>', 'keeper.err' or open STDERR, '>', '/dev/null';
overwrite('/proc/self/oom_score_adj', '-900');
my $me = join ' ', $$, (look($$))[1];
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
