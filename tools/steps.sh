# shellcheck shell=bash
# Sourced by tools/test.sh and tools/sanitize.sh: runs named steps one after the other, goes on after a failure and
# ends with the totals.
#
# A step is a function step_NAME. It prints whatever it likes and says how it went by calling `tally PASSED FAILED`
# as often as it has something to count; a step that counts nothing counts as one, by its exit status. Its commands
# are joined by && (only the last one's status is looked at). Three ways to count are ready to use:
#   bazel_test FLAG...   each test case of each target
#   counted COMMAND...   a program whose last line is "N passed, N failed"
#   COMMAND              anything else: one passed or failed

BAZEL=${BAZEL:-bazel}     # for example BAZEL="bazel --output_base=/tmp/mine"
BAZEL_FLAGS=()            # flags for every build and test
# Where there is no terminal, Bazel says every half minute how far it is.
progress=()
if [[ ! -t 2 ]]; then progress=(--curses=no --show_progress_rate_limit=30); fi
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

tally() { echo "$1 $2" >> "$work/tally"; }

# skip REASON: the step cannot run on this machine. It never counts as passed, and with SKIP_FAILS=1 as failed.
skip() { echo "SKIPPED, because $1" | tee "$work/skipped"; tally 0 "${SKIP_FAILS:-0}"; }

# Builds and tests; each test case counts.
bazel_test() {
  local status=0
  # --keep_going: one target that does not build must not hide the results of all others.
  $BAZEL test --keep_going --noshow_loading_progress "${progress[@]}" "${BAZEL_FLAGS[@]}" \
    --build_event_json_file="$work/events.json" "$@" || status=$?
  # Bazel's status 4: built, but there is no test in it. A filter by tags may well leave nothing.
  if ((status == 4)); then tally 0 0; return 0; fi
  local counts
  counts=$(python3 tools/bazel_test_cases.py "$work/events.json" "$status") || counts="0 1"
  # shellcheck disable=SC2086  # two words are wanted
  tally $counts
  return "$status"
}

# Builds targets: bazel_build [FLAG...] TARGET...
bazel_build() { $BAZEL build --noshow_loading_progress "${progress[@]}" "${BAZEL_FLAGS[@]}" "$@"; }

# Runs a program that counts for itself.
counted() {
  local status=0 last
  "$@" | tee "$work/output" || status=$?
  last=$(tail -n 1 "$work/output")
  if [[ $last =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed$ ]]; then
    tally "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"
    # A failure that the last line does not know of is one all the same.
    if ((status != 0 && BASH_REMATCH[2] == 0)); then tally 0 1; fi
  else
    echo "the last line of '$*' is not 'N passed, N failed' but '$last'" >&2
    tally 0 1
    status=1
  fi
  return "$status"
}

# Runs a command that counts as one check, by its exit status.
counted_once() {
  if "$@"; then tally 1 0; else tally 0 1; return 1; fi
}

# choose_steps ARGUMENT...: sets `chosen` and BAZEL_FLAGS from a command line. The script defines STEPS and usage.
choose_steps() {
  chosen=()
  while (($# > 0)); do
    case "$1" in
      -h | --help) usage; exit 0 ;;
      --) shift; BAZEL_FLAGS=("$@"); break ;;
      *)
        if [[ " ${STEPS[*]} ${EXTRA_STEPS[*]:-} " != *" $1 "* ]]; then usage >&2; echo "${0##*/}: no step '$1'" >&2; exit 2; fi
        chosen+=("$1")
        ;;
    esac
    shift
  done
  if ((${#chosen[@]} == 0)); then chosen=("${STEPS[@]}"); fi
}

# run_step NAME: adds a line to the summary. Each step has its own $work, so that several can run at once.
run_step() {
  local name=$1 summary=$work/summary seconds=$SECONDS status=0 passed=0 failed=0 p f
  local work=$work/step-$1
  printf '\n=== %s (%d min %02d s since the start)\n' "$name" $((SECONDS / 60)) $((SECONDS % 60))
  mkdir -p "$work"
  : > "$work/tally"
  : > "$work/skipped"
  # In a subshell, so that a step that calls exit does not end the others.
  ("step_$name") || status=$?
  while read -r p f; do passed=$((passed + p)) failed=$((failed + f)); done < "$work/tally"
  if ((status != 0 && failed == 0)); then failed=1; elif [[ ! -s $work/tally ]]; then passed=1; fi
  printf '%-12s %6d passed %6d failed %6d s  %s\n' "$name" "$passed" "$failed" $((SECONDS - seconds)) "$(cat "$work/skipped")" >> "$summary"
}

# run_lanes "NAME..."...: runs the steps of each argument in order, beside those of the other arguments. The output of a
# lane follows that of the one before it.
run_lanes() {
  local name others log=$work/lanes-$#.log
  if (($# == 0)); then return; fi
  : > "$log"
  # A pipeline, because Ctrl-C would not reach a background job.
  {
    echo "$BASHPID"
    run_lanes "${@:2}" > "$log" 2>&1
  } | {
    read -r others
    for name in $1; do run_step "$name"; done < /dev/null
    tail -n +1 -f --pid="$others" "$log"
  }
}

# summarize COUNT: prints the totals, and returns whether so many steps have ended and passed.
summarize() {
  printf '\n=== summary\n'
  awk -v steps="$1" '{ print; passed += $2; failed += $4 }
    END { failed += steps - NR; print passed " passed, " failed " failed"; exit failed > 0 }' "$work/summary"
}

run_steps() {
  local name
  for name in "$@"; do run_step "$name"; done
  summarize $#
}
