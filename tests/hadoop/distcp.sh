#!/usr/bin/env bash
# Copies a tree with `hadoop distcp` from HDFS to our masters, and back. `tests/hadoop/distcp.sh --help` says how.
set -euo pipefail
# shellcheck source=tests/hadoop/environment.sh
. "$(dirname "${BASH_SOURCE[0]}")/environment.sh"

usage() {
  cat <<'TEXT'
usage: tests/hadoop/distcp.sh [--bin DIR]

Copies a tree of 300 files with `hadoop distcp` 3.5.0 from a NameNode with a DataNode to three of our masters with a data server,
and from there back into another directory. The files have up to three blocks, and some are empty. Contents are compared by
Hadoop's checksums. Copying again with -update must copy nothing, and after a few changes only what was changed. MapReduce runs
inside distcp's own process. The last line is 'N passed, N failed', counting commands and comparisons.

  --bin DIR  directory of namespaced, storaged and jindo (default: JFS_BIN; without it, they are built)
TEXT
}

read_bin_option "$@"

"$hadoop_tests/setup.sh"
jars=$hadoop_cache/distcp-$(sha256sum < "$hadoop_tests/distcp.xml" | cut -c 1-12)
fetch_jars "$hadoop_tests/distcp.xml" "$jars"
need_work
need_masters "$bin_wanted"
export HADOOP_USER_NAME=$superuser
start_reference reference --data-node dfs.blocksize=1048576
start_masters masters --data-servers 1
IFS=, read -ra addresses <<< "$masters"
write_client_configuration "$work/conf" "${addresses[@]}"
there=hdfs://$reference_address here=jfs://test

# distcp says at the end how many files it has copied.
{
  cat "$hadoop_tests/src/log4j.properties"
  echo log4j.logger.org.apache.hadoop.mapreduce.Job=INFO
} > "$work/conf/log4j.properties"
client=(java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$work/conf:$jars/*")
hadoop_fs() { "${client[@]}" org.apache.hadoop.fs.FsShell "$@" 2> "$work/fs.log"; }

passed=0 failed=0
# check WHAT COMMAND...: the command succeeds.
check() {
  local what=$1 output
  shift
  if output=$("$@" 2>&1 < /dev/null); then
    echo "ok: $what"
    passed=$((passed + 1))
  else
    echo "FAILED: $what: $*"
    tail -n 20 <<< "$output"
    failed=$((failed + 1))
  fi
}

# copies COPIED ARGUMENTS...: distcp succeeds, and says that it has copied so many files.
# shellcheck disable=SC2317  # called by check
copies() {
  local wanted=$1 copied
  shift
  "${client[@]}" org.apache.hadoop.tools.DistCp -Dhadoop.tmp.dir="$work/tmp" \
    -Dmapreduce.jobtracker.staging.root.dir="$work/staging" "$@" > "$work/distcp.log" 2>&1 ||
    { cat "$work/distcp.log"; return 1; }
  # Without this counter it has copied nothing. With it, the log may have it twice.
  copied=$(sed -n 's/.*Files Copied=//p' "$work/distcp.log" | tail -n 1)
  [[ ${copied:-0} == "$wanted" ]] || { cat "$work/distcp.log"; echo "copied ${copied:-0} files, not $wanted"; return 1; }
}

# same MODE DIRECTORY DIRECTORY: the trees have the same names and attributes, and their files the same checksums. MODE:
# MD5MD5CRC also compares how the files are divided into blocks, COMPOSITE_CRC only contents.
# shellcheck disable=SC2317  # called by check
same() {
  local mode=$1 tree side=first
  shift
  for tree in "$@"; do
    hadoop_fs -ls -R "$tree" | sed "s|$tree||" > "$work/$side.names"
    # Directories have no checksum.
    sed -n "s|^-.* /|$tree/|p" "$work/$side.names" | xargs -d '\n' "${client[@]}" org.apache.hadoop.fs.FsShell \
      -Ddfs.checksum.combine.mode="$mode" -checksum 2>> "$work/fs.log" | sed "s|^$tree||" > "$work/$side.checksums"
    if [[ $mode == COMPOSITE_CRC ]]; then sed -i -E 's|^(.).* /|\1 /|' "$work/$side.names"; fi
    side=second
  done
  [[ $(wc -l < "$work/first.checksums") == 300 ]] || { echo "there are not 300 checksums"; return 1; }
  diff "$work/first.names" "$work/second.names" && diff "$work/first.checksums" "$work/second.checksums"
}

# Lengths around those of a chunk (512 bytes), a packet (64 KiB) and a block.
lengths=(0 1 511 512 513 4096 65535 65536 65537 200000)
large=(1048575 1048576 1048577 2500000 3145728)
seq 1000000 > "$work/numbers"
mkdir -p "$work"/tree/{empty,a/{b,c/d,"with blanks"},e/f/g/h}
directories=("$work"/tree/{a,a/{b,c/d,"with blanks"},e/f,e/f/g/h})
for ((i = 0; i < 300; i++)); do
  length=${lengths[i % 10]}
  if ((i % 40 == 0)); then length=${large[i / 40 % 5]}; fi
  # No two files are the same.
  tail -c "+$((i + 1))" "$work/numbers" | head -c "$length" > "${directories[i % 6]}/file-$i" || true
done

check 'put 300 files into HDFS' hadoop_fs -put "$work/tree" "$there/tree"
check 'copy to our masters' copies 300 -p "$there/tree" "$here/tree"
check 'the same names, attributes and blocks' same MD5MD5CRC "$there/tree" "$here/tree"
check 'nothing to update' copies 0 -update -p "$there/tree" "$here/tree"

# Another file of the same length, a new one, and one less. The way back is an update, too.
mkdir "$work/changed"
cp "$work/tree/a/b/file-13" "$work/changed/file-23"
cp "$work/numbers" "$work/changed/new"
check 'change two files on our masters' hadoop_fs -put -f "$work"/changed/* "$here/tree/e/f/g/h"
check 'delete a file there' hadoop_fs -rm "$here/tree/e/f/file-4"
check 'copy only the changes to HDFS' copies 2 -update -delete -p "$here/tree" "$there/tree"
check 'the same names, attributes and blocks again' same MD5MD5CRC "$here/tree" "$there/tree"

# Without -p, new files have the block size and the owner that are usual there.
check 'copy everything to HDFS' copies 300 "$here/tree" "$there/back"
check 'the same names and contents' same COMPOSITE_CRC "$here/tree" "$there/back"
check 'nothing to update there' copies 0 -Ddfs.checksum.combine.mode=COMPOSITE_CRC -update "$here/tree" "$there/back"

if ((failed > 0)); then leave_work=false; fi
echo "$passed passed, $failed failed"
((failed == 0))
