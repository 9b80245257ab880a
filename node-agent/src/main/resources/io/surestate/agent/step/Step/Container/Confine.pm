# Gives a rank in a step's container the capabilities and the seccomp profile of a task's container, as the agent's
# ContainerSpec and SeccompProfile state them. Functions die with a message on failure.
package Step::Container::Confine;
use strict;
use warnings;
use Step::Files qw(slurp);
use Syscalls;

use constant { SET_MODE_FILTER => 1, SPEC_ALLOW => 4, CAPABILITIES => 0x800405fb };
use constant { LOAD => 0x20, AND => 0x54, IF_EQUAL => 0x15, IF_ANY_BIT => 0x45, RETURN => 6, ALLOW => 0x7fff0000, ERRNO => 0x50000 };
# These are offsets in struct seccomp_data.
use constant { NUMBER => 0, ARCHITECTURE => 4, FIRST_ARGUMENT => 16 };
use constant { EPERM => 1, ENOSYS => 38, AF_VSOCK => 40, CLONE3 => 435, X32_BIT => 0x40000000 };

# These name the architectures, as in linux/audit.h.
use constant { X86_64 => 0xc000003e, X86 => 0x40000003, ARM64 => 0xc00000b7 };

# These are the numbers of the calls on each architecture, and on x86-64 also those of x32.
my @ARCHITECTURES = (
    { audit => X86_64, clone => 56, socket => 41, denied => [ qw(
        103 134 136 139 153 155 156 163 164 165 166 167 168 169 170 171 172 173 174 175 176 177 178 179 180 212 227 246
        248 249 250 272 300 304 308 313 320 321 323 425 426 427 428 429 430 431 432 433 442 443 528
    ) ] },
    { audit => X86, clone => 120, socket => 359, denied => [ qw(
        21 22 25 51 52 62 74 79 86 87 88 101 103 110 111 113 115 121 127 128 129 130 131 135 149 166 167 169 217 253 264
        283 286 287 288 310 338 342 346 350 357 374 404 425 426 427 428 429 430 431 432 433 442 443
    ) ] },
    { audit => ARM64, clone => 220, socket => 198, denied => [ qw(
        18 39 40 41 42 58 60 89 97 104 105 106 112 116 142 161 162 170 217 218 219 224 225 262 265 268 273 280 282 294
        425 426 427 428 429 430 431 432 433 442 443
    ) ] },
);
# By machine, these are its architecture and the calls that set an owner, a user or groups.
my %ID_CALLS = (
    x86_64  => [ X86_64, 92, 93, 94, 260, 105, 106, 113, 114, 116, 117, 119 ],
    aarch64 => [ ARM64, 54, 55, 143, 144, 145, 146, 147, 149, 159 ],
);

sub rules {
    my ($calls) = @_;
    my ($allow, $deny) = map { [ RETURN, 0, 0, $_ ] } ALLOW, ERRNO | EPERM;
    my $by_argument = sub {
        my ($number, $test, $value) = @_;
        return [ IF_EQUAL, 0, 4, $number ], [ LOAD, 0, 0, FIRST_ARGUMENT ], [ $test, 0, 1, $value ], $deny, $allow;
    };
    return (
        [ LOAD, 0, 0, NUMBER ], [ AND, 0, 0, 0xffffffff ^ X32_BIT ],
        (map { ([ IF_EQUAL, 0, 1, $_ ], $deny) } @{ $calls->{denied} }),
        [ IF_EQUAL, 0, 1, CLONE3 ], [ RETURN, 0, 0, ERRNO | ENOSYS ],
        $by_argument->($calls->{clone}, IF_ANY_BIT, CLONE_NEWUSER),
        $by_argument->($calls->{socket}, IF_EQUAL, AF_VSOCK),
        $allow,
    );
}

# Calls of another architecture end the thread.
sub program {
    my @program = ([ LOAD, 0, 0, ARCHITECTURE ]);
    for my $calls (@ARCHITECTURES) {
        my @rules = rules($calls);
        push @program, [ IF_EQUAL, 0, scalar @rules, $calls->{audit} ], @rules;
    }
    return @program, [ RETURN, 0, 0, 0 ];
}

sub install_filter {
    my ($flags, @program) = @_;
    my $filter = join '', map { pack 'SCCL', @$_ } @program;
    call(seccomp => SET_MODE_FILTER, $flags, pack 'S x6 P', scalar @program, $filter);
    return;
}

# The capabilities are lost with the next exec.
sub apply {
    for my $capability (grep { !(CAPABILITIES >> $_ & 1) } 0 .. slurp('/proc/sys/kernel/cap_last_cap')) {
        call(prctl => PR_CAPBSET_DROP, $capability, 0, 0, 0);
    }
    call(prctl => PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
    install_filter(0, program());
    return;
}

# Only one id is mapped, so package managers, tar and sshd would fail to change to others. As under enroot, those calls do nothing.
sub fake_id_changes {
    my ($architecture, @calls) = @{ $ID_CALLS{$Syscalls::MACHINE} };
    my $succeed = [ RETURN, 0, 0, ERRNO | 0 ];
    # Before Linux 5.16, a filter without this flag slows the program with mitigations.
    install_filter(SPEC_ALLOW, [ LOAD, 0, 0, ARCHITECTURE ], [ IF_EQUAL, 0, @calls + 1, $architecture ], [ LOAD, 0, 0, NUMBER ],
        (map { [ IF_EQUAL, @calls - $_, 0, $calls[$_] ] } 0 .. $#calls), [ RETURN, 0, 0, ALLOW ], $succeed);
    return;
}

1;
