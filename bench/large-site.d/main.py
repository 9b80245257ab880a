"""Measures each system in turn, and prints one table. bench/large-site runs this in namespaces of its own."""

import os
import sys
from pathlib import Path

import host
from everyday import EverydayMeasurement
from external import ExternalMeasurement, TurnsMeasurement
from measurement import Measurement
from options import parse
from slurm_site import SlurmSite
from surestate_site import SurestateSite
from workload import Workload


def main() -> int:
    options = parse()
    systems = {"surestate": lambda workload: SurestateSite(workload, options)}
    if options.slurm:
        systems["slurm"] = SlurmSite
    columns, failed = {}, False
    for directory, build in systems.items():
        home = Path(os.environ["work"], directory)
        home.mkdir()
        os.chdir(home)
        workload = Workload(options.racks, options.waiting, options.tenants, options.seed)
        site = build(workload)
        kind = EverydayMeasurement if options.everyday else Measurement
        kind = ExternalMeasurement if options.external else TurnsMeasurement if options.turns else kind
        measurement = kind(site, workload, options.seed)
        columns[site.name] = measurement.rows
        try:
            measurement.play(options.seconds)
        except host.FAILURES as failure:
            failed = True
            for log in sorted(home.glob("*.log")):
                print(f"{log.name}:", *log.read_text().splitlines()[-5:], sep="\n  ", file=sys.stderr)
            host.say(f"{site.name} has failed: {failure}")
    print(
        f"{workload.nodes:,} nodes, {options.waiting:,} waiting jobs, {workload.tasks():,} tasks, gangs of up to"
        f" {max(job.nodes for job in workload.waiting):,} nodes, tenants: {options.tenants},"
        f" servers: {options.servers}, seed: {options.seed}\n"
    )
    print("| |", " | ".join(columns), "|")
    print("|---" * (len(columns) + 1) + "|")
    for row in dict.fromkeys(row for rows in columns.values() for row in rows):
        print(f"| {row} |", " | ".join(rows.get(row, "") for rows in columns.values()), "|")
    return int(failed)


if __name__ == "__main__":
    sys.exit(main())
