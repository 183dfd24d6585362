# shellcheck shell=bash
# Sourced by the tests in this directory that run real servers. A cluster in the test's own
# directory, which stops when the test ends. The test copies the programs into $work/bin.

work=$TEST_TMPDIR/work
mkdir -p "$work/bin"
fail() {
  echo "FAILED: $*" >&2
  tail -n 20 "$work"/cluster/log/*.log >&2 || true
  exit 1
}
cluster() { tools/cluster "$@" --dir "$work/cluster" --bin "$work/bin"; }
jindo() { "$work/bin/jindo" "$@"; }
trap 'cluster stop > /dev/null 2>&1 || true' EXIT
# wants STATUS TEXT COMMAND...: checks that the command ends with this status, and that a line of
# its output contains the text.
wants() {
  local status=$1 text=$2 got=0
  shift 2
  "$@" > "$work/out" 2>&1 || got=$?
  [[ $got == "$status" ]] || fail "'$*' ended with $got instead of $status: $(cat "$work/out")"
  grep -qF -- "$text" "$work/out" || fail "'$*' does not say '$text': $(cat "$work/out")"
}
