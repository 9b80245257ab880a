from dask.distributed import Client
from dask_jobqueue import SLURMCluster


def square(x):
    import os

    assert "SLURM_JOB_ID" in os.environ
    return x * x


if __name__ == "__main__":
    with SLURMCluster(
        cores=1,
        memory="1GiB",
        walltime="00:10:00",
        death_timeout=240,
        scheduler_options={"host": "127.0.0.1", "dashboard_address": "127.0.0.1:0"},
        worker_extra_args=["--host", "127.0.0.1", "--no-dashboard"],
    ) as cluster, Client(cluster) as client:
        cluster.scale(jobs=1)
        print("squares:", client.gather(client.map(square, [3, 4])))
