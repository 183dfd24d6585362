#!/usr/bin/env python3
"""Reports the branches of core/ that the simulator never takes.

Builds the simulator with clang's source-based coverage, runs all tiers, and prints a table by
folder. docs/internals/simulator/coverage.md explains what is counted.
"""

import argparse
import bisect
import collections
import concurrent.futures
import functools
import json
import os
import pathlib
import re
import shlex
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parent.parent
# The simulator runs these folders together, so they share one floor.
COUNTED_WITH = {"core/block_manager": "core/blocks", "core/data_node": "core/blocks"}
FLOORS = ROOT / "sim/testdata/coverage.txt"
BAZEL = shlex.split(os.environ.get("BAZEL", "bazel"))
PROGRAMS = "//server/master:namespaced_main + //server/data:storaged_main + //cli:jindo_main"

# Each tier's arguments, and its seeds in the fixed sample.
TIERS = {
    "operator": (["--tier", "operator"], 1_400),
    "cluster": ([], 110),
    "ots": (["--backend", "ots"], 30),
    "raft": (["raft"], 20_000),
    "namespace": (["--tier", "namespace"], 200),
    "mirror": (["--tier", "mirror"], 2_000),
    "journal": (["--tier", "journal"], 400),
    "pipeline": (["--tier", "pipeline"], 4_000),
    "bucket": (["--tier", "bucket"], 10_000),
    "directory": (["--tier", "directory"], 20_000),
    "migration": (["--tier", "migration"], 500),
    "slots": (["--tier", "slots"], 5_000),
}
# Fuzz targets cover these: functions with such a name, and files that only decode.
DECODER = re.compile(r"Decode|Parse|FromWire|Unpack|IsKnownCode|EmplaceAlternative|mirror::RowReader::|ots::.*(Take\w+\(|Reader::)"
                     r"|codec(_\w+)?\.(cc|h)$")

Branch = collections.namedtuple("Branch", "file line column inner")


def output_of(*command):
    return subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True).stdout


@functools.cache
def lines_of(path):
    return pathlib.Path(path).read_text().split("\n")


class Sources:
    """Finds the source of a line that the compiler has seen, which may be in a unit (bazel/cc.bzl)."""

    def __init__(self, build_root):
        self.build_root = build_root

    @functools.cache
    def parts_of(self, unit):
        lines = enumerate(lines_of(self.build_root / unit), 1)
        return [(number, text.split('"')[1]) for number, text in lines if text.startswith("#line 1 ")]

    def locate(self, file, line):
        if "_unit_" not in file:
            return os.path.normpath(file), line
        parts = self.parts_of(file)
        first, source = parts[bisect.bisect(parts, (line,)) - 1]
        return source, line - first


def text_of(branch, end=None):
    """The source from the start of the condition, up to `end` (line, column) or the end of its line."""
    lines = lines_of(ROOT / branch.file)
    last, column = end or (branch.line, None)
    span = lines[branch.line - 1:last]
    span[-1] = span[-1][:column]
    return " ".join(span)[branch.column - 1:]


def is_constant(function, region, sources):
    """Clang reports the condition of `while (true)`, and of a macro's `while (false)`, as a branch."""
    file, line = sources.locate(function["filenames"][region[6]], region[0])
    return lines_of(ROOT / file)[line - 1][region[1] - 1:region[3] - 1] in ("true", "false", "0")


def read_function(function, sources):
    """Yields (branch, its text, times true, times false). A macro's branches are at its use."""
    uses = {region[6]: region for region in function["regions"] if region[7] == 1}
    for region in function["branches"]:
        place, file_id, inner = region, region[6], ()
        while file_id in uses:
            inner += tuple(place[:2])
            place = uses[file_id]
            file_id = place[5]
        file, line = sources.locate(function["filenames"][file_id], place[0])
        if file.startswith("core/") and not file.startswith("core/kv/watched/") and not is_constant(function, region, sources):
            branch = Branch(file, line, place[1], inner)
            yield branch, text_of(branch, (line + place[2] - place[0], place[3] - 1)), region[4], region[5]


def read_branches(export, sources):
    """Returns {branch: [times true, times false]}, over all instances of templates."""
    counts = collections.defaultdict(lambda: [0, 0])
    functions = export["data"][0]["functions"]
    names = subprocess.run(["c++filt"], input="\n".join(one["name"].split(":")[-1] for one in functions),
                           check=True, capture_output=True, text=True).stdout.split("\n")
    planted = set()
    for function, name in zip(functions, names):
        if DECODER.search(name):
            continue
        behind_switch = False
        for branch, text, true, false in sorted(read_function(function, sources)):
            if "PlantedBug::" in text:
                behind_switch = True
            elif not text.startswith("CHECK") and not DECODER.search(branch.file):
                behind_switch = behind_switch and true + false == 0
                if behind_switch:
                    planted.add(branch)
                counts[branch][0] += true
                counts[branch][1] += false
    return {branch: both for branch, both in counts.items() if branch not in planted or any(both)}


def run_tiers(nssim, arguments, profiles):
    """Each process has one job and one profile, because counters are not atomic."""
    tasks = []
    for tier in arguments.tiers:
        command, seeds = TIERS[tier]
        for first in range(1, arguments.samples * seeds, seeds):
            tasks.append((tier, [nssim, *command, "--seeds", f"{first}..{first + seeds - 1}"]))
    if "operator" in arguments.tiers:
        tasks.append(("scenarios", [nssim, "check", *map(str, sorted((ROOT / "sim/testdata/scenarios").glob("*.txt")))]))
    if "raft" in arguments.tiers:
        tasks.append(("raft", [nssim, "exhaust", "--ticks", "2", "--commands", "1", "--instant-disks"]))

    def run(number):
        tier, command = tasks[number]
        profile = {"LLVM_PROFILE_FILE": f"{profiles}/{number}%c.profraw"}
        done = subprocess.run(command, env=os.environ | profile, capture_output=True, text=True, check=False)
        print(f"coverage: {tier}, {pathlib.Path(command[-1]).name}: {done.stdout.splitlines()[-1]}", flush=True)
        print(*(line + "\n" for line in done.stdout.splitlines() if "FAILED" in line or "replay:" in line), sep="", end="")
        return done.returncode == 0

    before = os.times().children_user
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        passed = all(list(pool.map(run, range(len(tasks)))))
    print(f"coverage: {(os.times().children_user - before) / 60:.1f} minutes of CPU time")
    return passed


def measure(arguments):
    """Returns the counts of all branches, and whether all runs have passed."""
    flags = ["--config=branch_coverage", *arguments.bazel_flags]
    libraries = output_of(*BAZEL, "query", f"kind(cc_library, //core/... intersect deps({PROGRAMS}))").split()
    subprocess.run([*BAZEL, "build", "--symlink_prefix=/", *flags, "//sim:nssim", *libraries], cwd=ROOT, check=True)
    built = pathlib.Path(output_of(*BAZEL, "info", *flags, "bazel-bin").strip())
    archives = [built / "{}/lib{}.a".format(*label[2:].split(":")) for label in libraries]
    with tempfile.TemporaryDirectory() as work:
        # What the simulator does not even link counts, too.
        output_of("clang++-22", "-shared", "-o", f"{work}/core.so", "-Wl,--whole-archive",
                  *filter(pathlib.Path.exists, archives), "-Wl,--no-whole-archive")
        passed = run_tiers(built / "sim/nssim", arguments, work)
        output_of("llvm-profdata-22", "merge", "-sparse", "-o", f"{work}/all", *pathlib.Path(work).glob("*.profraw"))
        export = output_of("llvm-cov-22", "export", "-skip-expansions", f"-instr-profile={work}/all", built / "sim/nssim",
                           f"-object={work}/core.so")
    return read_branches(json.loads(export), Sources(built.parents[2])), passed


def linked_share():
    def lines(targets):
        labels = output_of(*BAZEL, "query", f'filter("^//.*\\.(cc|h)$", kind("source file", deps({targets})))').split()
        return {label: len(lines_of(ROOT / label[2:].replace(":", "/"))) for label in labels}

    product, linked = lines(PROGRAMS), lines("//sim:main")
    return sum(count for label, count in product.items() if label in linked), sum(product.values())


def summarize(counts):
    """Returns {folder: (outcomes taken, outcomes)}. Each condition has two outcomes."""
    totals = collections.defaultdict(lambda: (0, 0))
    for branch, both in counts.items():
        own = "/".join(branch.file.split("/")[:2])
        for folder in (COUNTED_WITH.get(own, own), "core"):
            totals[folder] = (totals[folder][0] + sum(map(bool, both)), totals[folder][1] + 2)
    return dict(sorted(totals.items(), key=lambda item: (item[0] == "core", item[0])))


def write_missed(counts, path):
    with open(path, "w") as out:
        for branch, (true, false) in sorted(counts.items()):
            if not (true and false):
                never = "false" if true else "true" if false else "reached"
                print(f"{branch.file}:{branch.line}: never {never}: {text_of(branch)}", file=out)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--samples", type=int, default=1, metavar="N", help="run N times the seeds of the fixed sample")
    parser.add_argument("--tiers", nargs="+", choices=TIERS, default=list(TIERS), help="default: all")
    parser.add_argument("--missed", type=pathlib.Path, metavar="FILE", help="list the branches that were not taken")
    parser.add_argument("--record", action="store_true", help=f"make this result the floor in {FLOORS.relative_to(ROOT)}")
    parser.add_argument("bazel_flags", nargs="*", metavar="-- BAZEL_FLAG")
    arguments = parser.parse_args()
    if arguments.record and (arguments.samples != 1 or arguments.tiers != list(TIERS)):
        parser.error("only the fixed sample can be recorded")
    try:
        counts, passed = measure(arguments)
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"coverage: {error}\nIf a program is missing, run tools/setup.sh --checks.")
    if arguments.missed:
        write_missed(counts, arguments.missed)
    percents = {}
    print(f"\n{'folder':14}{'taken':>7}{'of':>7}{'%':>7}")
    for folder, (taken, total) in summarize(counts).items():
        percents[folder] = 100 * taken / total
        print(f"{folder:14}{taken:7}{total:7}{percents[folder]:7.1f}")
    linked, product = linked_share()
    print(f"\nThe simulator links {linked} of the {product} lines of the programs, {100 * linked / product:.0f} %.")
    if arguments.record:
        FLOORS.write_text("".join(f"{folder} {percent:.1f}\n" for folder, percent in percents.items()))
    floors = dict(line.split() for line in FLOORS.read_text().splitlines()) if arguments.tiers == list(TIERS) else {}
    # Each change to the code makes other runs of the same seeds, so a figure varies a little.
    # In the smallest folders, one outcome is more than that.
    totals = {folder: total for folder, (_, total) in summarize(counts).items()}
    fallen = [folder for folder, floor in floors.items() if folder in percents
              and percents[folder] < float(floor) - max(0.3 if folder == "core" else 1.5, 100 / totals[folder])]
    for folder in fallen:
        print(f"FAILED: {folder} had {floors[folder]} %. Find the new gaps with --missed, and add faults that reach them.")
    new = [folder for folder in percents if floors and folder not in floors]
    for folder in new:
        print(f"FAILED: {folder} has no floor. Add it with --record.")
    failed = len(fallen) + len(new) + (not passed)
    print(f"{len(floors) + len(new) + 1 - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
