# Gives a process the resource limits that sbatch or srun passes on.
package Step::Limits;
use strict;
use warnings;
use Exporter qw(import);
use Syscalls qw(number_of);

our @EXPORT_OK = qw(set_limits);

# Sets soft limits, each at most to this node's hard limit. Items are NAME:VALUE, with ! after those that the user named.
sub set_limits {
    my ($items) = @_;
    my $call = eval { number_of('prlimit64') };
    for (split /,/, $items // '') {
        my ($name, $value, $named) = /\A([A-Z]+):(\d+|unlimited)(!?)\z/ or next;
        my $resource = (Linux->can("RLIMIT_$name") or next)->();
        my $wanted = $value eq 'unlimited' ? ~0 : $value;
        my $limits = "\0" x 16;
        my $known = $call && syscall($call, 0, $resource, 0, $limits) == 0;
        my (undef, $hard) = unpack 'QQ', $limits;
        $limits = pack 'QQ', $wanted < $hard ? $wanted : $hard, $hard;
        my $applied = $known && syscall($call, 0, $resource, $limits, 0) == 0;
        warn "--propagate: $ENV{SURESTATE_NODE} does not allow $name=$value\n" if $named && (!$applied || $wanted > $hard);
    }
    return;
}

1;
