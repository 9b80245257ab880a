# Launches tasks, and runs commands in them.
#   launcher.pl spawn DIRECTORY BYTES  starts the tasks in DIRECTORY that standard input names, by lines of a task and the claim to win,
#                                      and follows each to its end. It keeps the newest parts of each output, of BYTES each.
#   launcher.pl enter LEADER WORD ...  joins the task in this directory, whose program is LEADER, and runs a command there.
#   launcher.pl enter-container LEADER FILE WORD ...  does so with what FILE describes for a step's container; see image-mount.pl.
#   launcher.pl forward LEADER PORT    joins the task likewise, and runs surestate-forward.
#   launcher.pl forward-container PID PORT DOOR ...  runs that with the network, account and cgroups of a container's process.
#   launcher.pl sandbox|archive ...    calls supervise or archive of sandbox.pl.
#   launcher.pl files                  makes the agent's calls on users' paths; see user-files.pl.
#
# The work is in launcher-spawn.pl, launcher-task.pl, launcher-exec.pl and launcher-enter.pl. A process loads all that it needs of them
# when it starts, so an upgrade of the agent may replace them while it runs. They define their own constants, because the POSIX module
# would double a launcher's memory and slow down each fork.
use strict;
use warnings;

# Loads a script from this one's directory. Without a leading dot, Perl would search its library for a relative path.
sub load {
    my ($name) = @_;
    require(__FILE__ =~ s{[^/]*\z}{$name}r =~ s{\A(?!/)}{./}r);
}

BEGIN { load('launcher-common.pl'); Launcher::Common->import(qw(attempt fail)) }

sub run_helper {
    my $error = attempt(@_) or return;
    print "$error\n";
    exit(1);
}

my %uses = (
    spawn               => sub { load('launcher-spawn.pl'); Launcher::Spawn::spawn(@_) },
    enter               => sub { load('launcher-enter.pl'); Launcher::Enter::enter(shift, undef, @_) },
    'enter-container'   => sub { load('launcher-enter.pl'); Launcher::Enter::enter_container(@_) },
    forward             => sub { load('launcher-enter.pl'); Launcher::Enter::forward(@_) },
    'forward-container' => sub { load('launcher-enter.pl'); Launcher::Enter::forward_container(@_) },
    sandbox             => sub { run_helper(sub { Sandbox::supervise(@ARGV) }) },
    archive             => sub { fail(attempt(sub { Sandbox::archive(@ARGV) })) },
    files               => sub { load('user-files.pl'); Launcher::UserFiles::serve() },
);
my $use = shift @ARGV;
$uses{$use}->(@ARGV);
