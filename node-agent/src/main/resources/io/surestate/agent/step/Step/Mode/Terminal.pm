# surestate-step terminal ID: becomes the only rank of a step with --pty, on the terminal of an Exec.
package Step::Mode::Terminal;
use strict;
use warnings;
use Step::Job qw(PIDS_FILE TERMINAL_FILE);
use Step::Launcher;
use Step::Process qw(TERMINATED);

sub main {
    my (undef, $directory) = @_;
    my $launcher = Step::Launcher->new($directory);
    $directory->store(TERMINAL_FILE);
    $directory->add_process(PIDS_FILE, $$);
    return TERMINATED if $directory->is_stop_requested;
    $launcher->enter_directory;
    $launcher->renumber_gpus;
    my $container = $launcher->join_container;
    $container->hold_across_exec if $container;
    alarm $_ for @{ $launcher->plan->{seconds} // [] };
    return $launcher->exec_rank(($launcher->ranks)[0]);
}

1;
