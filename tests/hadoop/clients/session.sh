#!/usr/bin/env bash
# A session of Debian's `hdfs` (hdfs-cli); README.md says what it prints.
#
#   session.sh ADDRESSES DIRECTORY
set -uo pipefail

addresses=$1 directory=$2 failed=0
HADOOP_CONF_DIR=$(mktemp -d)
export HADOOP_CONF_DIR
trap 'rm -rf "$HADOOP_CONF_DIR"' EXIT
# Contents of files. The servers tell this client to make blocks of 1 MiB, so the long file has three.
local=$HADOOP_CONF_DIR/local
mkdir -p "$local"
seq 100 > "$local/small"
seq 400000 > "$local/long"

# A nameservice as any cluster has it.
property() { printf '<property><name>%s</name><value>%s</value></property>\n' "$1" "$2"; }
{
  echo '<configuration>'
  property fs.defaultFS hdfs://test
  echo '</configuration>'
} > "$HADOOP_CONF_DIR/core-site.xml"
{
  echo '<configuration>'
  property dfs.nameservices test
  n=0 members=()
  for address in ${addresses//,/ }; do
    n=$((n + 1))
    members+=("m$n")
    property "dfs.namenode.rpc-address.test.m$n" "$address"
  done
  property dfs.ha.namenodes.test "$(IFS=,; echo "${members[*]}")"
  echo '</configuration>'
} > "$HADOOP_CONF_DIR/hdfs-site.xml"

# wants STATUS TEXT WHAT COMMAND...: the command ends with that status and prints the text (an empty one is in all).
wants() {
  local status=$1 text=$2 what=$3 got=0 out
  shift 3
  out=$("$@" 2>&1) || got=$?
  if [[ $got == "$status" && $out == *"$text"* ]]; then
    echo "ok $what"
  else
    echo "FAILED $what: ended with $got instead of $status, or does not say '$text': $out"
    failed=1
  fi
}
# shellcheck disable=SC2317  # called by wants
count_of() { hdfs ls "$1" | wc -l; }

# shellcheck disable=SC2317  # called by wants
same() { hdfs cat "$1" | cmp - "$2"; }
# shellcheck disable=SC2317  # called by wants
same_end() { hdfs tail -c "$1" "$2" | cmp - <(tail -c "$1" "$3"); }
# This client writes with CRC32, and HDFS keeps that. Our data server computes CRC32C. These are the checksums of both kinds for
# the long file.
# shellcheck disable=SC2317  # called by wants
right_checksum() { hdfs checksum "$1" | grep -E '^(1acbb710a7a949e154745fcf922b4d71|f3cf6c0d15be93d29e2af84d62b057b4) '; }
# shellcheck disable=SC2317  # called by wants
put_input() { seq 100 | hdfs put - "$1"; }
# `hdfs put` does not wait until the last block is known to the NameNode. If it is not, the file stays open, and cannot be cut.
# Then this puts another one. HDFS would need a while to cut inside a block.
# shellcheck disable=SC2317  # called by wants
put_and_cut() {
  local try
  for try in {1..20}; do
    hdfs put "$local/long" "$1" || return
    hdfs truncate 1048576 "$1" && return
    echo "the file of try $try is open"
    hdfs rm "$1" || return
  done
  return 1
}

# reads WHEN DIRECTORY: reads what `contents` has written there.
reads() {
  local when=$1 at=$2
  wants 0 '' "$when: cat" same "$at/small" "$local/small"
  wants 0 '' "$when: cat of three blocks" same "$at/long" "$local/long"
  wants 0 '' "$when: tail across blocks" same_end 1000000 "$at/long" "$local/long"
  wants 0 '' "$when: checksum" right_checksum "$at/long"
}

# contents WHEN DIRECTORY: writes files with contents, and reads them.
contents() {
  local when=$1 at=$2
  wants 0 '' "$when: mkdir" hdfs mkdir -p "$at"
  wants 0 '' "$when: put" hdfs put "$local/small" "$at/small"
  wants 0 '' "$when: put of three blocks" hdfs put "$local/long" "$at/long"
  wants 0 '' "$when: put from standard input" put_input "$at/new/input"
  wants 1 'exists' "$when: put onto a file" hdfs put "$local/small" "$at/long"
  reads "$when" "$at"
  wants 0 '' "$when: cat of what came from standard input" same "$at/new/input" "$local/small"
  wants 0 '' "$when: get" hdfs get "$at/long" "$local/copy"
  wants 0 '' "$when: the same as before" cmp "$local/copy" "$local/long"
  rm -f "$local/copy"
  wants 0 "$(stat -c %s "$local/long")" "$when: du of a file" hdfs du "$at/long"
  head -c 1048576 "$local/long" > "$local/block"
  wants 0 '' "$when: truncate to one block" put_and_cut "$at/cut"
  wants 0 '' "$when: cat of one block" same "$at/cut" "$local/block"
}

# steps HALF DIRECTORY
steps() {
  local half=$1 at=$2
  wants 0 '' "$half: mkdir -p" hdfs mkdir -p "$at/a/b/c"
  wants 1 'exists' "$half: mkdir of what is there" hdfs mkdir "$at/a"
  wants 1 'does not exist' "$half: mkdir without parent" hdfs mkdir "$at/no/d"
  wants 0 '' "$half: touch" hdfs touch "$at/a/file"
  wants 0 'file' "$half: ls" hdfs ls "$at/a"
  wants 1 'does not exist' "$half: ls of nothing" hdfs ls "$at/nothing"
  wants 0 '' "$half: ten directories" hdfs mkdir "$at"/a/b/{0,1,2,3,4,5,6,7,8,9}
  wants 0 11 "$half: ls counts them" count_of "$at/a/b"
  wants 0 '' "$half: mv" hdfs mv "$at/a/file" "$at/a/b/moved"
  wants 0 '' "$half: chmod" hdfs chmod 640 "$at/a/b/moved"
  wants 0 '' "$half: chown" hdfs chown alice:staff "$at/a/b/moved"
  wants 0 '-rw-r-----' "$half: ls -l says the mode" hdfs ls -l "$at/a/b/moved"
  wants 0 'alice' "$half: ls -l says the owner" hdfs ls -l "$at/a/b/moved"
  wants 0 '' "$half: truncate" hdfs truncate 0 "$at/a/b/moved"
  wants 0 '' "$half: cat of an empty file" hdfs cat "$at/a/b/moved"
  wants 0 '0' "$half: du" hdfs du -s "$at"
  wants 1 'directory' "$half: rm of a directory" hdfs rm "$at/a/b"
  wants 0 '' "$half: rm -r" hdfs rm -r "$at/a/b"
  wants 0 0 "$half: nothing is left" count_of "$at/a"
}

steps before "$directory/before"
contents before "$directory/before"
echo "fail over now"
read -r _
# This client tries each master once and gives up while none leads.
deadline=$((SECONDS + 60))
until hdfs ls "$directory/before" > /dev/null 2>&1 || ((SECONDS >= deadline)); do sleep 0.1; done
wants 0 a "what was there is there" hdfs ls "$directory/before"
reads "after the failover" "$directory/before"
steps after "$directory/after"
contents after "$directory/after"
echo "restart a data server now"
read -r _
reads "after the restart" "$directory/before"
reads "after the restart, too" "$directory/after"
contents restarted "$directory/after/restarted"
exit "$failed"
