import parsl
from parsl.executors import HighThroughputExecutor
from parsl.launchers import SrunLauncher
from parsl.providers import SlurmProvider


@parsl.python_app
def square(x):
    import os

    assert "SLURM_JOB_ID" in os.environ
    return x * x


if __name__ == "__main__":
    provider = SlurmProvider(max_blocks=1, launcher=SrunLauncher(), walltime="00:10:00", cmd_timeout=120)
    executor = HighThroughputExecutor(address="127.0.0.1", max_workers_per_node=1, provider=provider)
    with parsl.load(parsl.Config(executors=[executor])):
        print("squares:", [future.result() for future in [square(3), square(4)]])
