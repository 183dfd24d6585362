#!/usr/bin/env python3
"""Measures how many generated mistakes the simulator notices.

Builds all mutants of the code that deletes, acknowledges or grants authority into one simulator, in
a copy of the last commit, and tries a random draw. Run it again with the same directory to resume.
docs/internals/simulator/generated-mutants.md explains the results.
"""

import argparse
import collections
import concurrent.futures
import itertools
import json
import os
import pathlib
import random
import re
import shlex
import shutil
import signal
import subprocess
import sys

import mutations

ROOT = pathlib.Path(__file__).resolve().parent.parent
BAZEL = shlex.split(os.environ.get("BAZEL", "bazel"))
SOURCES = {
    "core/block_manager": "block_recovery",
    "core/blocks": "authority open_block ownership",
    "core/data_node/maintenance": "drainer garbage_collector orphan_cleaner orphan_search replica_cleaner replica_recovery",
    "core/data_node/pipeline": "block_receiver block_salvage",
    "core/data_node/store": "volumes",
    "core/mirror": "fence_acquirer take_over",
    "core/mirror/bucket": "retention sweeper",
    "core/node/raft": "rollback_guard",
    "core/ns/operations": "dead_objects storage_calls used_objects",
    "core/ns/tree": "retired_objects",
    "core/raft": "durability",
}
# The batches of one round of the sample: arguments, and seeds for about a third of a CPU second. In the tier operator, odd
# seeds are short and go through all procedures and features, so they get a sequence of their own.
AIMED, LONG, PIPELINE = ("--tier operator", "odd"), ("--tier operator", "even"), ("--tier pipeline", 150)
ROUND = [PIPELINE, *[AIMED] * 3, ("--tier slots", 40), *[AIMED] * 3, ("--tier namespace", 4), LONG, PIPELINE, *[AIMED] * 3,
         ("--tier mirror", 40), *[AIMED] * 3, ("--tier journal", 20), LONG, ("raft", 300), ("", 1)]
# A mutant that makes one seed take this long, and five times as long as its whole batch, counts as killed.
HANG_CPU_SECONDS = 4
# Most of the time goes to mutants that survive, so this many share their runs.
GROUP_SIZE = 25
# JFS_MUTANT lists the active ones. Without it, each process prints those that would have struck.
RUNTIME = """
#include <cctype>
#include <cstdio>
#include <cstdlib>
bool JfsMutant(int number) {
  static bool active[COUNT], reached[COUNT];
  static char* rest = std::getenv("JFS_MUTANT");
  while (rest != nullptr && (*rest == ',' || std::isdigit(*rest)))
    active[std::strtoul(rest + (*rest == ','), &rest, 10) % COUNT] = true;
  if (rest == nullptr && !reached[number]) std::fprintf(stderr, "\\nreached mutant %d\\n", number);
  reached[number] = true;
  return active[number];
}
"""


class Trial:
    """The mutants of one commit. Its directory has a file for the result of each finished step."""

    def __init__(self, options):
        self.options = options
        self.directory = options.dir.resolve()
        (self.directory / "results").mkdir(parents=True, exist_ok=True)

    def once(self, name, work):
        file = self.directory / "results" / name
        if not file.exists():
            file.with_suffix(".new").write_text(json.dumps(work()))
            file.with_suffix(".new").rename(file)
        return json.loads(file.read_text())

    def build(self):
        """Returns a description of each mutant."""
        tree = self.directory / "tree"
        tree.mkdir(exist_ok=True)
        archive = subprocess.run(["git", "archive", "HEAD"], cwd=ROOT, check=True, stdout=subprocess.PIPE).stdout
        subprocess.run(["tar", "x"], input=archive, cwd=tree, check=True)
        paths = [f"{folder}/{name}.cc" for folder, names in SOURCES.items() for name in names.split()]
        texts = {path: (tree / path).read_text() for path in paths}
        sites = [(path, site) for path in paths for site in mutations.find_sites(texts[path])]
        print(f"building {len(sites)} mutants", flush=True)
        for path, text in texts.items():
            own = {number: site for number, (place, site) in enumerate(sites) if place == path}
            (tree / path).write_text(mutations.rewrite(text, own))
        with open(tree / "sim/nssim.cc", "a") as main_file:
            main_file.write(RUNTIME.replace("COUNT", str(len(sites))))
        subprocess.run([*BAZEL, "build", "--config=dev", "//sim:nssim"], cwd=tree, check=True)
        shutil.copy(tree / "bazel-bin/sim/nssim", self.directory)
        subprocess.run([*BAZEL, "clean", "--expunge"], cwd=tree, check=True)
        return [describe(path, texts[path], site) for path, site in sites]

    def run(self, batch, mutants=(), limit=180):
        """Runs a batch up to its first failure. Returns whether it has passed, its output, and its CPU seconds."""
        command = ["prlimit", f"--cpu={limit}", f"--as={8 << 30}", "--core=0", self.directory / "nssim", *batch.split()]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace", start_new_session=True,
                              cwd=self.directory / "tree",
                              env={"JFS_MUTANT": ",".join(map(str, mutants))} if mutants else {}) as child:
            lines = []
            for line in child.stdout:
                lines.append(line)
                if "FAILED" in line:
                    os.killpg(child.pid, signal.SIGKILL)
                    break
            _, child.returncode, usage = os.wait4(child.pid, 0)
        return child.returncode == 0, "".join(lines), usage.ru_utime + usage.ru_stime

    def survey(self, batch):
        """Returns the batch, its CPU seconds, and the mutants that it reaches."""
        passed, output, seconds = self.run(batch)
        if not passed:
            print(f"left out, because it fails without a mutant: nssim {batch}", flush=True)
            return batch, seconds, []
        return batch, seconds, sorted({int(number) for number in re.findall(r"^reached mutant (\d+)$", output, re.MULTILINE)})

    def find_killed(self, batch, mutants, limit):
        """Yields each mutant that fails the batch alone, with the oracle and the CPU seconds."""
        passed, output, seconds = self.run(batch, mutants, limit)
        if passed:
            return
        if len(mutants) == 1:
            oracle = re.search(r"FAILED: ([\w-]+)", output)
            yield mutants[0], oracle[1] if oracle else "process", seconds
            return
        # The seed that has failed is quicker to repeat than its batch.
        seed = re.search(r"^seed (\d+) FAILED", output, re.MULTILINE)
        alone = re.sub(r"\d+\.\.\d+$", f"{seed[1]}..{seed[1]}", batch) if seed else batch
        killed = [one for half in (mutants[::2], mutants[1::2]) for one in self.find_killed(alone, half, limit)]
        yield from ((mutant, oracle, max(seconds, own)) for mutant, oracle, own in killed)
        rest = [one for one in mutants if one not in (mutant for mutant, _, _ in killed)]
        if alone != batch:
            for part in filter(None, [rest] if killed else [rest[::2], rest[1::2]]):
                yield from self.find_killed(batch, part, limit)

    def judge(self, group, surveys):
        """Returns the verdict of each mutant, and its evidence. Each is charged the whole time of a shared run."""
        spent, killed = collections.Counter(), {}
        for batch, seconds, reached in surveys:
            active = [one for one in group if one in reached and one not in killed and spent[one] + seconds <= self.options.seconds]
            if not active:
                continue
            for one, oracle, last in self.find_killed(batch, active, max(HANG_CPU_SECONDS, int(5 * seconds))):
                if spent[one] + last <= self.options.seconds:
                    killed[one] = "killed", f"{spent[one] + last:.0f} s, {oracle}: nssim {batch}"
            spent.update(dict.fromkeys(active, seconds))
        return [killed.get(one, ("not noticed" if spent[one] else "never reached", f"{spent[one]:.0f} s")) for one in group]


def describe(path, text, site):
    line = text.count("\n", 0, site.start) + 1
    return f"{path}:{line}: {site.kind}: {' '.join(text[site.start:site.end].split())[:100]}"


def list_batches(rounds):
    # Those with capital letters need a planted bug.
    yield from (f"check {path.relative_to(ROOT)}" for path in sorted(ROOT.glob("sim/testdata/scenarios/[a-z]*.txt")))
    turns = collections.Counter()
    for arguments, seeds in ROUND * rounds:
        turn = turns[arguments, seeds] = turns[arguments, seeds] + 1
        if seeds in ("odd", "even"):
            first = last = 2 * turn - (seeds == "odd")
        else:
            first, last = (turn - 1) * seeds + 1, turn * seeds
        yield f"{arguments} --seeds {first}..{last}".strip()


def positive(text):
    if int(text) < 1:
        raise argparse.ArgumentTypeError("must be at least 1")
    return int(text)


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--dir", type=pathlib.Path, required=True, help="for the build and the results")
    for name, default, meaning in [("draw", 1, "another number draws other mutants"),
                                   ("count", 200, "number of mutants"),
                                   ("seconds", 60, "CPU time for each mutant"),
                                   ("rounds", 50, "size of the sample of seeds; a round takes about 5 CPU seconds"),
                                   ("jobs", 2, "simulators at a time")]:
        parser.add_argument("--" + name, type=positive, default=default, help=f"{meaning} (default: {default})")
    return parser.parse_args()


def main():
    # Each result is saved when it is known, so there is nothing to finish.
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    options = parse_options()
    trial = Trial(options)
    mutants = trial.once("mutants", trial.build)
    drawn = random.Random(options.draw).sample(range(len(mutants)), min(options.count, len(mutants)))
    settings = "-".join(f"{name}{getattr(options, name)}" for name in ("draw", "count", "seconds", "rounds"))
    batches = list(list_batches(options.rounds))

    def survey(index):
        if index % 100 == 0:
            print(f"finding the seeds that reach each mutant: batch {index + 1} of {len(batches)}", flush=True)
        return trial.once(f"batch{index}", lambda: trial.survey(batches[index]))

    def judge(first):
        return trial.once(f"{settings}-group{first}", lambda: trial.judge(drawn[first:first + GROUP_SIZE], surveys))

    verdicts = collections.Counter()
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        surveys = list(pool.map(survey, range(len(batches))))
        groups = pool.map(judge, range(0, len(drawn), GROUP_SIZE))
        for number, (verdict, evidence) in zip(drawn, itertools.chain.from_iterable(groups)):
            print(f"{number:4} {verdict:13} {mutants[number]} ({evidence})", flush=True)
            verdicts[verdict] += 1
    print(", ".join(f"{verdicts[name]} {name}" for name in ("killed", "not noticed", "never reached")))


if __name__ == "__main__":
    try:
        main()
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"mutate.py: {error}")
