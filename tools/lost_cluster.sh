# shellcheck shell=bash
# Sourced by tools/quickstart.sh. Functions that lose a whole cluster and recover it from its
# mirror. The calling script must have two functions: `cluster`, which calls tools/cluster for its
# directory, and `jindo`.

# Prints the leader's line of -metaStatus -detail, or nothing if there is no leader.
leader_line() { jindo jfs -metaStatus -detail 2> /dev/null | grep '^LEADER ' | head -n 1 || true; }

# field_of LINE NAME: prints the value of one field, or nothing.
field_of() { tr ' ' '\n' <<< "$1" | sed -n "s/^$2=//p" | head -n 1; }

# wait_for_synced SECONDS: waits until the leader says _synced=1, and prints how long that took. If
# it takes too long, prints the reason and returns 1.
wait_for_synced() {
  local start deadline line
  start=$(date +%s%3N)
  deadline=$((SECONDS + $1))
  while true; do
    line=$(leader_line)
    if [[ $(field_of "$line" _synced) == 1 ]]; then
      echo "   _synced=1 after $(($(date +%s%3N) - start)) ms, position $(field_of "$line" position)"
      return 0
    fi
    if ((SECONDS >= deadline)); then
      jindo jfs -metaStatus -detail -explain >&2 || true
      echo "   no _synced=1 within $1 s" >&2
      return 1
    fi
    sleep 0.1
  done
}

# wait_for_recovered SECONDS: waits until the leader says state=FINISH, and shows the progress.
# Returns 1 if the recovery failed or took too long.
wait_for_recovered() {
  local deadline=$((SECONDS + $1)) line state percent shown=''
  while true; do
    line=$(leader_line)
    state=$(field_of "$line" state)
    percent=$(field_of "$line" percent)
    if [[ $state != "${shown%% *}" ]] || { [[ -n $percent ]] && ((percent >= ${shown##* } + 10)); }; then
      echo "   ${line%% serving=*}"
      shown="$state ${percent:-0}"
    fi
    if [[ $state == FINISH ]]; then return 0; fi
    if [[ $state == FAILED ]] || ((SECONDS >= deadline)); then
      jindo jfs -metaStatus -detail -explain >&2 || true
      echo "   no state=FINISH within $1 s" >&2
      return 1
    fi
    sleep 0.2
  done
}

# Prints the position of the recovery as lineage:sequence.
recovered_position() { field_of "$(leader_line)" position; }

# Kills all masters and data servers at the same moment, and deletes their disks.
lose_everything() {
  cluster kill-all
  cluster wipe
}

# set_mirror UPLOAD RECOVERY: sets both switches to true or false. The keys depend on the type of
# the backend.
set_mirror() {
  local backend
  backend=$(cluster setting namespace.backend.type) || return
  # A mirror at namespace.mirror.uri is kept whenever it is not being recovered from.
  if cluster setting namespace.mirror.uri > /dev/null 2>&1; then set -- false "$2"; fi
  cluster change "namespace.backend.$backend.async.ots.enabled=$1" "namespace.backend.$backend.recovery.mode=$2"
}

# begin_recovery starts masters on empty directories in recovery mode. After the recovery,
# end_recovery makes them ordinary masters again.
begin_recovery() {
  set_mirror false true && cluster start
}
end_recovery() {
  set_mirror true false && cluster restart
}

# The error for every change in recovery mode.
# shellcheck disable=SC2034
recovery_mode_error='ErrorCode : 25021 , ErrorMsg: Namespace is under recovery mode, and is read-only.'

# refused_for_recovery FILE COMMAND...: checks that the command fails with this error. Writes its
# output to FILE.
refused_for_recovery() {
  local output=$1
  shift
  if "$@" > "$output" 2>&1; then
    echo "   '$*' was not refused" >&2
    return 1
  fi
  sed 's/^/   /' "$output"
  grep -qF -- "$recovery_mode_error" "$output"
}
