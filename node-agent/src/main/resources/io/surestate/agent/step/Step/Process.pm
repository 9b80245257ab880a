# Translates how a process ended into an exit code, and has the small tools of a process that waits for others.
package Step::Process;
use strict;
use warnings;
use Exporter qw(import);
use Linux qw(WNOHANG);
use Step::Protocol qw(NOT_FOUND SIGNAL_BASE);

our @EXPORT_OK = qw(BROKEN_PIPE HUNG_UP INTERRUPTED KILLED TERMINATED POLL_SECONDS READ_BYTES WNOHANG
    executable on_path signal_of exit_code_of exec_failure exec_failure_code pause read_input ready reset_signals);

use constant { HUNG_UP => SIGNAL_BASE + 1, INTERRUPTED => SIGNAL_BASE + 2, KILLED => SIGNAL_BASE + 9, TERMINATED => SIGNAL_BASE + 15 };
use constant { BROKEN_PIPE => SIGNAL_BASE + 13, NOT_EXECUTABLE => 126, POLL_SECONDS => 0.1, READ_BYTES => 65536 };

# Returns 0 for the wait status of a process that exited.
sub signal_of {
    my ($status) = @_;
    return $status & 127;
}

# Returns what a shell would make of a wait status.
sub exit_code_of {
    my ($status) = @_;
    return signal_of($status) ? SIGNAL_BASE + signal_of($status) : $status >> 8;
}

# Returns what a shell would exit with for the error in $!.
sub exec_failure_code {
    return $!{ENOENT} ? NOT_FOUND : NOT_EXECUTABLE;
}

sub on_path {
    my ($program, $path) = @_;
    return map { "$_/$program" } split /:/, $path // $ENV{PATH} // '';
}

sub executable {
    my (@paths) = @_;
    return (grep { -f && -x } @paths)[0];
}

# Returns why a program could not be executed, for the error in $!. The kernel takes the carriage return
# of a Windows line end as part of the interpreter's name, and then reports the script as missing.
sub exec_failure {
    my ($program) = @_;
    my $error = "$program: $!";
    return $error if !$!{ENOENT};
    my ($path) = grep { -f } $program =~ m{/} ? $program : on_path($program), "./$program";
    return $error if !defined $path;
    open my $script, '<', $path or return $error;
    sysread $script, my $head, READ_BYTES;
    close $script;
    return ($head // '') =~ /\A\#![^\n]*\r/
        ? "$program: has Windows line ends (expected: Unix line ends; dos2unix converts them)"
        : $error;
}

# A signal ends the pause early.
sub pause {
    my ($seconds) = @_;
    select undef, undef, undef, $seconds;
    return;
}

# Waits until some of the sources, each a list that begins with a handle, are ready to "read" or to "write", and returns those.
# IO::Select does this too, but loading that module would slow the start of every step.
sub ready {
    my ($direction, $seconds, @sources) = @_;
    my %bits = (read => '', write => '');
    vec($bits{$direction}, fileno $_->[0], 1) = 1 for @sources;
    return if select($bits{read}, $bits{write}, undef, $seconds) <= 0;
    return grep { vec $bits{$direction}, fileno $_->[0], 1 } @sources;
}

# Returns so many bytes of standard input. If that ends first, the caller is gone, and this process exits.
sub read_input {
    my ($bytes) = @_;
    my $data;
    read(STDIN, $data, $bytes) == $bytes or exit KILLED;
    return $data;
}

# Undoes what the supervisor set, in a child that is about to run another program.
sub reset_signals {
    $SIG{$_} = 'DEFAULT' for qw(TERM INT HUP __WARN__);
    return;
}

1;
