# Reads the usual options of srun, far enough to tell what a step waits for and whether it needs ssctl.
package Step::SrunOptions;
use strict;
use warnings;

# A simple step may have these options, with the values that need no further work.
my %SIMPLE_VALUES = (
    (map { $_ => qr/\A1\z/ } qw(ntasks nodes ntasks-per-node)),
    (map { $_ => qr/\A(?!(?:all|none|-|[0-9]+)\z)[^\\]+\z/ } qw(output error)),
    (map { $_ => qr/\Anone\z/ } qw(gpu-bind mpi)),
    (map { $_ => qr// } qw(job-name cpu-bind)),
    (map { $_ => qr/\A[0-9]{1,6}[MG]?\z/ } qw(mem mem-per-cpu)),
    'cpus-per-task' => qr/\A[1-9][0-9]{0,5}\z/,
    'export' => qr/\AALL\z/,
    'open-mode' => qr/\A(?:append|truncate)\z/,
);
my %FLAGS = map { $_ => 1 } qw(label unbuffered overlap exact exclusive preserve-env quiet kill-on-bad-exit);
# A step with one of these can wait in a queue, but ssctl runs it.
my $OTHER_VALUES = qr/\A(?:gres|gpus(?:-per-(?:task|node))?|(?:cpus|mem)-per-gpu|nodelist|exclude|relative|distribution|time|input|chdir|hint
    |threads-per-core|wait|task-(?:pro|epi)log|container-(?:image|mounts|workdir|name|env))\z/x;
my %LONG_NAMES = qw(n ntasks N nodes c cpus-per-task o output e error J job-name l label u unbuffered E preserve-env
    Q quiet K kill-on-bad-exit I immediate G gpus w nodelist x exclude r relative m distribution t time i input D chdir W wait);
# These options do not change which CPUs and GPUs a step can take.
my $NO_RESOURCE = qr/\A(?:output|error|input|job-name|chdir|export|open-mode|time|immediate|mem.*|container-.*|task-.*)\z/;

# Returns the options by long name and the command, or nothing.
sub parse {
    my (@words) = @_;
    my %options;
    while (@words && $words[0] =~ /\A-/) {
        my $word = shift @words;
        last if $word eq '--';
        my ($name, $value) = $word =~ /\A--([^=]+)(?:=(.*))?\z/s ? ($1, $2) : $word =~ /\A-(.)(.+)?\z/s ? ($LONG_NAMES{$1}, $2) : ();
        return if !defined $name;
        $options{$name} = value_of($name, $value, \@words) // return;
    }
    return @words && !grep({ $_ eq ':' } @words) ? (\%options, @words) : ();
}

# Returns nothing for an unknown option or a wrong value. The value may be the next word.
sub value_of {
    my ($name, $attached, $words) = @_;
    return defined $attached ? undef : 1 if $FLAGS{$name};
    return ($attached // 0) =~ /\A([0-9]{1,6})\z/ ? 0 + $1 : undef if $name eq 'immediate';
    return $SIMPLE_VALUES{$name} || $name =~ $OTHER_VALUES ? $attached // shift @{$words} : undef;
}

sub are_simple {
    my ($options) = @_;
    # ssctl warns that one of these replaces the other.
    return 0 if defined $options->{mem} && defined $options->{'mem-per-cpu'};
    return !grep { $SIMPLE_VALUES{$_} ? $options->{$_} !~ $SIMPLE_VALUES{$_} : /$OTHER_VALUES/ } keys %{$options};
}

# Returns a name that steps share only if they ask for the same resources. It is the FNV-1a hash, since perl-base has no digests.
sub queue_name {
    my ($options) = @_;
    my @variables = grep { /\A(?:SLURM|SRUN)_.*(?:TASK|NODE|[CG]PU|GRES|DISTRIBUTION|HOST|OVERCOMMIT|STRICT)/ } keys %ENV;
    my $request = join "\0", (map { "$_=$options->{$_}" } sort grep { !/$NO_RESOURCE/ } keys %{$options}), map { "$_=$ENV{$_}" } sort @variables;
    use integer;
    my $hash = -3_750_763_034_362_895_579;
    $hash = ($hash ^ $_) * 1_099_511_628_211 for unpack 'C*', $request;
    return sprintf '%016x', $hash;
}

1;
