# The requests that reach a running step from outside: "signal NUMBER", "limit SECONDS" and "cancel". They are appended to a
# file of the step, which its supervisor follows. On the node of srun, srun follows it too, and repeats each on the other nodes.
package Step::Control;
use strict;
use warnings;
use Step::Files qw(append_file slurp);
use Step::Job qw(PIDS_FILE TERMINAL_FILE log_step step_directory);
use Step::Protocol qw(CONTROL_FILE OWNED_INDEX_PREFIX RUNNING_FILE);
use Step::Tree qw(listed_in);

sub new {
    my ($class, $directory) = @_;
    return bless { path => $directory->path(CONTROL_FILE), offset => 0 }, $class;
}

# Returns the requests since the last call, each as a list of its words.
sub requests {
    my ($self) = @_;
    return if (-s $self->{path} // 0) <= $self->{offset};
    my ($lines) = substr(slurp($self->{path}) // return, $self->{offset}) =~ /\A(.*\n)/s or return;
    $self->{offset} += length $lines;
    return map { [split] } split /\n/, $lines;
}

# A rank on a terminal has no supervisor.
sub signal_terminal {
    my ($directory, $request) = @_;
    my $signal = $request eq 'cancel' ? 'KILL' : ($request =~ /\Asignal (\d+)\z/)[0] // return;
    kill $signal, listed_in("$directory/" . PIDS_FILE) if -e join('/', $directory, TERMINAL_FILE);
    return;
}

# A user names a step of this node's srun by its number; srun names one by its id. Returns 1 if such a step does not run.
sub main {
    my (undef, $step, @words) = @_;
    my $request = "@words";
    if (($step // '') !~ /\A(?:[\w-]+[.]\d+[.])?\d+\z/ || $request !~ /\A(?:cancel|(?:signal|limit) \d{1,9})\z/) {
        warn "usage: surestate-step-control NUMBER|ID signal NUMBER | limit SECONDS | cancel\n";
        return 2;
    }
    my $by_user = $step !~ /[.]/;
    my $directory = step_directory($by_user ? "$ENV{SURESTATE_GROUP}." . OWNED_INDEX_PREFIX . "$ENV{SURESTATE_INDEX}.$step" : $step);
    return 1 if $by_user && !-e join '/', $directory, RUNNING_FILE;
    # The request may arrive before the plan.
    mkdir $directory, 0700 if !$by_user;
    log_step($words[0], $step, @words[ 1 .. $#words ]) if $by_user && $words[0] ne 'signal';
    append_file("$directory/" . CONTROL_FILE, "$request\n") or return 1;
    signal_terminal($directory, $request);
    return 0;
}

1;
