# This is the part of ssctl-client.pl that does what a step needs of its srun. The Java class RemoteSrun asks for these operations.
use strict;

my ($O_PATH, $WNOHANG, $KILLED) = (010000000, 1, 137);
my (undef, undef, @command_line) = @ARGV;
my ($child, $child_code, $progress);

sub report_child {
    local ($!, $?) = (0, 0);
    $child_code = $? & 127 ? $KILLED : $? >> 8 if $child && waitpid($child, $WNOHANG) > 0;
    return defined $child_code && push our @queued, ['C', chr $child_code];
}

# A step that is resumed keeps its child, and hears of its end again.
sub spawn {
    my (@command) = @_;
    $SIG{CHLD} = \&report_child;
    ($child ||= fork // return) or become(@command);
    report_child();
    return '';
}

sub contains {
    my ($path, $bytes_max, $pattern) = @_;
    open my $file, '<', $path or return;
    sysread $file, my $head, $bytes_max;
    return $head =~ /$pattern/ ? 'yes' : '';
}

sub store {
    my ($path, $content) = @_;
    mkdir $path =~ s{/[^/]*\z}{}r, 0700;
    open my $file, '>', $path or return;
    return print({$file} $content) && close $file ? '' : ();
}

# Each returns its answer, or nothing with the error in $!.
my %OPERATIONS = (
    owner    => \&ask_owner,
    contains => \&contains,
    resolve  => sub { sysopen my $file, $_[0], $O_PATH or return; readlink '/proc/self/fd/' . fileno $file },
    truncate => sub { !-f $_[0] || truncate($_[0], 0) ? '' : () },
    export   => sub { $ENV{ $_[0] } = $_[1] },
    store    => \&store,
    keep     => \&keep_progress,
    recall   => sub { $progress->{ $_[0] } // '' },
    spawn    => \&spawn,
    exec     => sub { release_start_lock(); write_output(); become(@_, join(',', keep_across_exec()), @command_line) },
);

sub serve_step {
    ($progress, my ($name, @words)) = @_;
    my $answer = $OPERATIONS{$name}->(@words);
    return send_frame(defined $answer ? ('A', $answer) : ('N', failure()));
}

1;
