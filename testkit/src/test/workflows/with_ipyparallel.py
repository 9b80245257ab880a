import signal

import ipyparallel


def square(x):
    import os

    assert "SLURM_JOB_ID" in os.environ
    return x * x


def spin():
    import pathlib
    import time

    pathlib.Path("spinning").touch()
    time.sleep(600)


if __name__ == "__main__":
    import pathlib
    import time

    cluster = ipyparallel.Cluster(n=2, engines="slurm", controller_ip="127.0.0.1", controller_location="127.0.0.1")
    cluster.engine_timeout = 240
    with cluster as client:
        spinning = client[0].apply_async(spin)
        while not pathlib.Path("spinning").exists():
            time.sleep(0.1)
        cluster.signal_engines_sync(signal.SIGINT)
        spinning.wait()
        assert spinning.exception().ename == "KeyboardInterrupt", spinning.exception()
        print("squares:", client[:].map_sync(square, [3, 4]))
