# What the programs of an sbatch job share: their files, and what they do before they start a user's program.
use strict;
use warnings;
use Config;

# As in asm-generic/resource.h.
my %RESOURCES = (CPU => 0, FSIZE => 1, DATA => 2, STACK => 3, CORE => 4, RSS => 5, NPROC => 6, NOFILE => 7, MEMLOCK => 8, AS => 9);
my %PRLIMIT = (x86_64 => 302, aarch64 => 261);

# The directory in which the job's programs on this node keep their files.
sub state_directory {
    return $ENV{SURESTATE_HOSTFILE} =~ s{[^/]+/[^/]+\z}{.surestate-batch}r;
}

# The time between SIGTERM and SIGKILL when the task is stopped.
sub stop_grace_seconds {
    return ($ENV{SURESTATE_STOP_GRACE_MILLIS} // 30_000) / 1000;
}

# Nothing if it cannot be opened.
sub slurp {
    open my $file, '<', $_[0] or return;
    local $/;
    return scalar <$file>;
}

# Groups fields of the form "KIND VALUE" by kind.
sub by_kind {
    my %values;
    /\A(\S+) (.*)\z/s and push @{ $values{$1} }, $2 for @_;
    return \%values;
}

# Expands a pattern of Slurm, such as %x-%4j.out, for the first task. Letters without a value stay as they are.
sub expand_file_name {
    my ($pattern, %further) = @_;
    my %values = ('%' => '%', t => 0, n => 0, j => $ENV{SLURM_JOB_ID}, A => $ENV{SLURM_ARRAY_JOB_ID} // $ENV{SLURM_JOB_ID},
        a => $ENV{SLURM_ARRAY_TASK_ID}, x => $ENV{SLURM_JOB_NAME}, u => $ENV{USER}, N => $ENV{SURESTATE_NODE}, %further);
    return $pattern =~ s{(%(\d{0,2})(.))}{
        my ($field, $width, $value) = ($1, $2, $values{$3});
        !defined $value ? $field : $value =~ /\A\d+\z/ ? sprintf("%0${width}s", $value) : $value
    }ger;
}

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
        my $set = $known && syscall($call, 0, $resource, $limits, 0) == 0;
        warn "--propagate: $ENV{SURESTATE_NODE} does not allow $name=$value\n" if $named && (!$set || $wanted > $hard);
    }
}

# Slurm names GPUs by number, and DeepSpeed and vLLM fail on UUIDs. The numbers depend on which devices this task can
# open, so they come from nvidia-smi. UUIDs stay if it does not list them all, as for MIG instances, and under MPS.
sub number_gpus {
    my @uuids = split /,/, $ENV{CUDA_VISIBLE_DEVICES} // '';
    return if !@uuids || grep({ !/\AGPU-/ } @uuids) || $ENV{CUDA_MPS_PIPE_DIRECTORY} || ($ENV{CUDA_DEVICE_ORDER} // 'PCI_BUS_ID') ne 'PCI_BUS_ID';
    my @listed = split ' ', `timeout -s KILL 20 nvidia-smi --query-gpu=uuid --format=csv,noheader 2>/dev/null </dev/null` // '';
    my %number = map { $listed[$_] => $_ } 0 .. $#listed;
    return if $? || grep({ !/\AGPU-/ } @listed) || grep { !defined $number{$_} } @uuids;
    @ENV{qw(CUDA_VISIBLE_DEVICES CUDA_DEVICE_ORDER)} = (join(',', @number{@uuids}), 'PCI_BUS_ID');
}

1;
