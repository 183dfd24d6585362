#!/usr/bin/env bash
# Runs the same seeds with several builds of the simulator, and compares the hashes over all events.
set -euo pipefail

if (($# < 3)) || [[ $1 == -h || $1 == --help ]]; then
  echo "usage: tools/same_events.sh FIRST..LAST NSSIM NSSIM..." >&2
  echo "Exit status 0: every NSSIM prints the same event hash for these seeds." >&2
  exit 2
fi
seeds=$1
shift
for backend in raft ots; do
  expected=""
  for nssim in "$@"; do
    # Only the hash matters here. Other tests care about failing seeds.
    output=$("$nssim" --backend "$backend" --seeds "$seeds" --jobs 2) || true
    hash=$(sed -n 's/^event hash of all runs: //p' <<< "$output")
    if [[ -z $hash ]]; then
      echo "$nssim printed no event hash; its last lines:" >&2
      tail -n 5 <<< "$output" >&2
      exit 1
    fi
    echo "seeds $seeds with $backend: $hash by $nssim"
    if [[ -n $expected && $hash != "$expected" ]]; then
      echo "the builds differ: compare the output of 'NSSIM --backend $backend --seed N --trace' to find the first different event" >&2
      exit 1
    fi
    expected=$hash
  done
done
