"""How long a backfill of the mirror takes, and how much it slows clients down (bench/mirror)."""
import statistics
import subprocess
import sys
import time

from daemons import Failure, fetch, metric, with_retry

IMPORT_SECONDS = 1800


def under_way(mirrored):
    texts = [fetch(url + "/metrics") for url in mirrored.masters.http.values()]
    return sum(metric(text, "jfs_mirror_backfill") for text in texts) > 0


def measure_backfill(mirrored, files):
    """Imports the files. Then builds the mirror again under mkdirs. Returns samples without and
    with the backfill, by number of clients, and the seconds that it took."""
    options = mirrored.options
    addresses = ",".join(mirrored.masters.addresses)
    imported = subprocess.run([options.tree_load, "import", "--addresses", addresses, "--root", "/bench/tree",
                               "--directories", str(max(1, files // 1000)), "--files", str(files)],
                              capture_output=True, text=True, timeout=IMPORT_SECONDS)
    if imported.returncode != 0:
        raise Failure(f"the import failed: {imported.stderr.strip()}")
    mirrored.settle(IMPORT_SECONDS)
    samples = {clients: {"without": [], "with": []} for clients in options.clients}

    def load(clients):
        return with_retry("mkdirs", lambda: mirrored.masters.run("mkdirs", clients, options.seconds))

    def load_without():
        for _ in range(options.rounds):
            for clients in options.clients:
                samples[clients]["without"].append(load(clients))

    load_without()
    began = time.monotonic()
    backfill = subprocess.Popen([options.jindo, "jfs", "-metaBackfill", "--masters", addresses],
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    try:
        while not under_way(mirrored):
            if backfill.poll() is not None:
                raise Failure(f"the backfill did not begin: {backfill.stdout.read().strip()}")
            time.sleep(0.05)
        turn = 0
        while backfill.poll() is None:
            clients = options.clients[turn % len(options.clients)]
            turn += 1
            sample = load(clients)
            # Only a load that the backfill has outlived counts.
            if under_way(mirrored):
                samples[clients]["with"].append(sample)
        took = time.monotonic() - began
        if backfill.returncode != 0:
            raise Failure(f"the backfill failed: {backfill.stdout.read().strip()}")
    finally:
        backfill.kill()
        backfill.wait()
    load_without()
    return samples, took


def report_backfill(samples, took, files):
    """Prints a table. Returns the largest ratio of the median times."""
    print("| mkdirs | clients | loads | ops/s | p50 us | x without | p99 us |")
    print("| --- | --- | --- | --- | --- | --- | --- |")
    worst = 0.0
    for clients, both in samples.items():
        base = statistics.median(sample["p50_us"] for sample in both["without"])
        for name, loads in both.items():
            if not loads:
                raise Failure(f"the backfill was over before a load with {clients} clients: import more files")
            p50 = statistics.median(sample["p50_us"] for sample in loads)
            worst = max(worst, p50 / base)
            print(f"| {name} a backfill | {clients} | {len(loads)} | "
                  f"{statistics.median(sample['per_second'] for sample in loads):,.0f} | {p50:,.0f} | {p50 / base:.2f} | "
                  f"{statistics.median(sample['p99_us'] for sample in loads):,.0f} |")
    print(f"\nbackfill of {files:,} files under load: {took:.0f} s", flush=True)
    sys.stdout.flush()
    return worst
