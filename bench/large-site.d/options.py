"""The options of bench/large-site. Run as a program, this checks them and prints the distribution that they name."""

import argparse
import os
import re
import shutil
from pathlib import Path

from workload import SHAPES


def between(least: int, most: int):
    def number(text: str) -> int:
        if not text.isdecimal() or not least <= int(text) <= most:
            raise argparse.ArgumentTypeError(f'"{text}" (expected: {least} to {most})')
        return int(text)

    return number


def absolute(text: str) -> Path:
    return Path(text).resolve()


def parse() -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        prog="bench/large-site",
        description="Fill simulated NVL72 racks and a queue. Then end one job and submit one each second, "
        "and measure how soon a small job starts, what the server spends, what reads take, and a restart.",
        allow_abbrev=False,
    )
    add = parser.add_argument
    add("--racks", type=between(4, 1111), default=56, help="racks of 18 nodes (default: 56)")
    add("--waiting", type=between(100, 150_000), default=5000, help="jobs in the queue (default: 5000)")
    add("--tenants", type=between(1, SHAPES), default=20, help="tenants (default: 20)")
    add("--seconds", type=between(1, 86_400), default=120, help="length of the measurement (default: 120)")
    add("--seed", type=int, default=1, help="seed of the workload (default: 1)")
    add("--servers", type=int, choices=(1, 3), default=1, help="Surestate's servers (default: 1)")
    add("--heap", help="heap of each server, such as 4g (default: 3g, or what the queue needs)")
    add("--no-guarantees", action="store_true", help="give the tenants no guarantees, so that nothing is preempted")
    add(
        "--distribution",
        type=absolute,
        default=os.environ.get("SURESTATE_DISTRIBUTION") or None,
        metavar="DIRECTORY",
        help="measure this distribution (default: SURESTATE_DISTRIBUTION, else a build of the checkout)",
    )
    add("--jfr", type=absolute, metavar="FILE", help="profile the leader during the measurement")
    add("--everyday", action="store_true", help="instead, time everyday commands and calls; --slurm may be added")
    either = parser.add_mutually_exclusive_group().add_argument
    either("--slurm", action="store_true", help="then play the same jobs on Slurm, which must be 24.11 or newer")
    either("--external", action="store_true", help="instead, measure the scheduler libraries; needs python3-grpcio")
    either("--turns", action="store_true", help="instead, compare waits under a scheduler that claims its turns")
    options = parser.parse_args()
    if options.distribution and not (options.distribution / "bin/surestated").exists():
        parser.error(f"--distribution: {options.distribution} (expected: a directory with bin/surestated)")
    if options.everyday and (options.external or options.turns):
        parser.error("--everyday: not allowed with --external or --turns")
    if options.heap and not re.fullmatch(r"[1-9][0-9]*[mMgG]", options.heap):
        parser.error(f"--heap: {options.heap} (expected: a size such as 4g or 512m)")
    if options.jfr and (options.jfr.is_dir() or not options.jfr.parent.is_dir()):
        parser.error(f"--jfr: {options.jfr} (expected: a file in a directory that exists)")
    if options.slurm and not all(shutil.which(name, path="/usr/sbin:/sbin") for name in ("slurmctld", "munged")):
        parser.error("--slurm: slurmctld or munged not found (expected: installed)")
    return options


if __name__ == "__main__":
    print(parse().distribution or "")
