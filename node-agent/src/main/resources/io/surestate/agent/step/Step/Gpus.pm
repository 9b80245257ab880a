# Names the task's GPUs by number, as Slurm does, because DeepSpeed and vLLM fail on UUIDs.
package Step::Gpus;
use strict;
use warnings;
use Exporter qw(import);

our @EXPORT_OK = qw(number_gpus);

# The numbers depend on which devices this task can open, so they come from nvidia-smi. UUIDs stay if it does not list
# them all, as for MIG instances, and under MPS.
sub number_gpus {
    my @uuids = split /,/, $ENV{CUDA_VISIBLE_DEVICES} // '';
    return if !@uuids || grep { !/\AGPU-/ } @uuids;
    return if $ENV{CUDA_MPS_PIPE_DIRECTORY} || ($ENV{CUDA_DEVICE_ORDER} // 'PCI_BUS_ID') ne 'PCI_BUS_ID';
    my @listed = split ' ', `timeout -s KILL 20 nvidia-smi --query-gpu=uuid --format=csv,noheader 2>/dev/null </dev/null` // '';
    my %number = map { $listed[$_] => $_ } 0 .. $#listed;
    return if $? || grep({ !/\AGPU-/ } @listed) || grep { !defined $number{$_} } @uuids;
    @ENV{qw(CUDA_VISIBLE_DEVICES CUDA_DEVICE_ORDER)} = (join(',', @number{@uuids}), 'PCI_BUS_ID');
    return;
}

1;
