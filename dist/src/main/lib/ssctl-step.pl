# This is the part of ssctl-client.pl that does what a step needs of its srun. The Java class RemoteSrun asks for these operations.
use strict;

my ($O_PATH, $WNOHANG, $KILLED) = (010000000, 1, 137);
my (undef, undef, undef, undef, @command_line) = @ARGV;
my $child;

sub spawn {
    my (@command) = @_;
    $SIG{CHLD} = sub { local ($!, $?) = (0, 0); queue_frame('C', chr($? & 127 ? $KILLED : $? >> 8)) if $child && waitpid($child, $WNOHANG) > 0 };
    ($child = fork // return) or become(@command);
    $SIG{CHLD}->();
    return '';
}

sub contains {
    my ($path, $bytes_max, $pattern) = @_;
    open my $file, '<', $path or return;
    sysread $file, my $head, $bytes_max;
    return $head =~ /$pattern/ ? 'yes' : '';
}

sub store {
    my ($path, @fields) = @_;
    mkdir $path =~ s{/[^/]*\z}{}r, 0700;
    open my $file, '>', $path or return;
    return print({$file} join "\0", @fields) && close $file ? '' : ();
}

# Each returns its answer, or nothing with the error in $!.
my %OPERATIONS = (
    owner    => \&ask_owner,
    lock     => \&lock_slots,
    contains => \&contains,
    resolve  => sub { sysopen my $file, $_[0], $O_PATH or return; readlink '/proc/self/fd/' . fileno $file },
    truncate => sub { !-f $_[0] || truncate($_[0], 0) ? '' : () },
    export   => sub { $ENV{ $_[0] } = $_[1] },
    store    => \&store,
    spawn    => \&spawn,
    exec     => sub { release_start_lock(); write_output(); become(@_, join(',', keep_across_exec()), @command_line) },
);

sub serve_step {
    my ($name, @words) = @_;
    my $answer = $OPERATIONS{$name}->(@words);
    return send_frame(defined $answer ? ('A', $answer) : ('N', failure()));
}

1;
