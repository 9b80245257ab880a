# Ties the job of salloc or srun --pty to one command that runs under Exec, and so can have a terminal.
#   surestate-interactive hold               the job's script; exits with the code that "end" is given
#   surestate-interactive enter COMMAND...   runs the command with the script's environment, directory and umask
#   surestate-interactive end EXIT-CODE      a call of its own, so that the job outlasts the command's last output
package Step::Interactive;
use strict;
use warnings;
use Cwd qw(getcwd);
use Step::Files qw(fields_in lock_file);
use Step::Job qw(await restore_environment publish state_directory);
use Step::Process qw(HUNG_UP exec_failure_code exit_code_of);

# The job waits so long for a client that has not entered yet, and for one whose command is gone.
use constant { ENTER_SECONDS => 300, END_SECONDS => 20 };

my $state = state_directory();

sub lock_session {
    return lock_file("$state/session") // die "srun: $state/session: $!\n";
}

sub hold {
    publish('environment', getcwd(), umask, %ENV);
    await('entered', ENTER_SECONDS) or return HUNG_UP;
    lock_session();
    return await('end', END_SECONDS) ? (fields_in("$state/end"))[0] : HUNG_UP;
}

sub enter {
    my (@words) = @_;
    await('environment', ENTER_SECONDS) or die "srun: the job's script has not started\n";
    my $lock = lock_session();
    publish('entered');
    my ($directory, $mask, %variables) = fields_in("$state/environment");
    %ENV = (%variables, -t STDIN ? (TERM => $ENV{TERM} // 'dumb') : ());
    restore_environment();
    chdir $directory;
    umask $mask;
    no warnings 'exec';
    system { $words[0] } @words;
    return exit_code_of($?) if $? != -1;
    my $code = exec_failure_code();
    warn "srun: error: Unable to exec command $words[0]: $!\n";
    return $code;
}

sub main {
    my (undef, $mode, @words) = @_;
    return hold() if $mode eq 'hold';
    return enter(@words) if $mode eq 'enter';
    publish('end', @words);
    return 0;
}

1;
