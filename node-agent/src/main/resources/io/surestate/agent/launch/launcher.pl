#!/usr/bin/env perl
# Launches tasks, and runs commands in them.
#   launcher.pl spawn DIRECTORY BYTES  starts the tasks in DIRECTORY that standard input names, by lines of a task and the claim to win,
#                                      and follows each to its end. It keeps the newest parts of each output, of BYTES each.
#   launcher.pl enter LEADER WORD ...  joins the task in this directory, whose program is LEADER, and runs a command there.
#   launcher.pl enter-container LEADER FILE WORD ...  does so with what FILE describes for a step's container; see ImageMount.pm.
#   launcher.pl forward LEADER PORT    joins the task likewise, and runs surestate-forward.
#   launcher.pl forward-container PID PORT DOOR ...  runs that with the network, account and cgroups of a container's process.
#   launcher.pl sandbox|archive ...    calls supervise or archive of Sandbox.pm.
#   launcher.pl files                  makes the agent's calls on users' paths; see Launcher/UserFiles.pm.
#
# A process loads all that it needs of the modules in Launcher when it starts, so an upgrade of the agent may replace them while it
# runs. They take their constants from the generated module Linux, because POSIX would double a launcher's memory and slow each fork.
use strict;
use warnings;
BEGIN { unshift @INC, __FILE__ =~ s{[^/]*\z}{.}r }
use Launcher::Common qw(attempt fail);

sub run_helper {
    my ($step) = @_;
    my $error = attempt($step) or return;
    print "$error\n";
    exit(1);
}

my %uses = (
    spawn               => sub { require Launcher::Spawn; Launcher::Spawn::spawn(@_) },
    enter               => sub { require Launcher::Enter; Launcher::Enter::enter(shift, undef, @_) },
    'enter-container'   => sub { require Launcher::Enter; Launcher::Enter::enter_container(@_) },
    forward             => sub { require Launcher::Enter; Launcher::Enter::enter(shift, undef, Launcher::Enter::forwarder(@_)) },
    'forward-container' => sub { require Launcher::Enter; Launcher::Enter::forward_container(@_) },
    sandbox             => sub { run_helper(sub { Sandbox::supervise(@ARGV) }) },
    archive             => sub { fail(attempt(sub { Sandbox::archive(@ARGV) })) },
    files               => sub { require Launcher::UserFiles; Launcher::UserFiles::serve() },
);
my $use = shift @ARGV;
$uses{$use}->(@ARGV);
