# Gives a process the resource limits that sbatch or srun passes on.
package Step::Limits;
use strict;
use warnings;
use Config;
use Exporter qw(import);

our @EXPORT_OK = qw(set_limits);

# The numbers are those of asm-generic/resource.h.
my %RESOURCES = (CPU => 0, FSIZE => 1, DATA => 2, STACK => 3, CORE => 4, RSS => 5, NPROC => 6, NOFILE => 7, MEMLOCK => 8, AS => 9);
my %PRLIMIT = (x86_64 => 302, aarch64 => 261);

# Sets soft limits, each at most to this node's hard limit. Items are NAME:VALUE, with ! after those that the user named.
sub set_limits {
    my ($items) = @_;
    my $call = $PRLIMIT{ (split /-/, $Config{archname})[0] };
    for (split /,/, $items // '') {
        my ($name, $value, $named) = /\A([A-Z]+):(\d+|unlimited)(!?)\z/ or next;
        my $resource = $RESOURCES{$name} // next;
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
