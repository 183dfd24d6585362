# shellcheck shell=bash disable=SC2034
# Sourced by the scripts of this folder: where Hadoop's jars and our classes are, the reference, three masters, and their end.
#
# A script that sources this and calls `need_work` gets a directory $work of its own and, on exit, whatever it started
# through the functions below ends. The directory stays if the script failed.

hadoop_tests=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
repository=$(cd "$hadoop_tests/../.." && pwd)
# Jars are the same for every clone of this repository; classes belong to this one. Both are called after what they were
# made of, so that nothing is taken away from under a test that runs while a source changes.
hadoop_cache=${JFS_HADOOP_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/jfs-namespace/hadoop}
hadoop_jars=$hadoop_cache/jars-$(sha256sum < "$hadoop_tests/pom.xml" | cut -c 1-12)
hadoop_classes=$repository/.cache/hadoop/classes-$(
  cd "$hadoop_tests" && find pom.xml src -type f -print0 | LC_ALL=C sort -z | xargs -0 sha256sum | sha256sum | cut -c 1-12
)
script=$(basename "$0" .sh)

# The superuser is who runs the servers. Both sides get the same groups, and nobody's come from the machine's accounts.
superuser=$(id -un)
user_groups="$superuser=wheel;alice=staff,shared;bob=shared;carol=other"

die() {
  echo "$script: $*" >&2
  exit 1
}
say() { echo "$script: $*"; }

# fetch_jars POM DIRECTORY [MAVEN OPTION]...: the jars that this file lists, from Maven Central, unless DIRECTORY is there.
fetch_jars() {
  local pom=$1 directory=$2 try lock
  mkdir -p "$hadoop_cache"
  exec {lock}> "$hadoop_cache/lock"
  flock "$lock"
  if [[ ! -d $directory ]]; then
    say "fetches jars into $directory"
    # Into another name first: a directory that is there is whole.
    rm -rf "$directory.new"
    # It repeats little by itself, and keeps what it has got.
    for try in 1 2 3; do
      mvn -q -B -f "$pom" "${@:3}" dependency:copy-dependencies -DoutputDirectory="$directory.new" && break
      ((try < 3)) ||
        die "Maven could not fetch the jars, its message is above. Check the network, and whether Java trusts the" \
          "certificate that the network shows (docs/internals/building.md, 'Try it on a bare Debian 12')"
      sleep 10
    done
    mv "$directory.new" "$directory"
  fi
  exec {lock}>&-
}

hadoop_class_path() { echo "$hadoop_classes:$hadoop_jars/*"; }

# run_java ARGUMENTS...: a small JVM with our classes and Hadoop's. -Xrs: a signal ends it at once, without the hooks by
# which clients would try for minutes to close their files on servers that are gone.
run_java() {
  java -Xrs -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp "$(hadoop_class_path)" "$@"
}

# Started by this script, and ended with it.
references=()
masters_dirs=()
need_work() {
  work=$(mktemp -d "${TMPDIR:-/tmp}/jfs-$script-XXXXXX")
  trap at_end EXIT
  trap 'exit 130' INT
  trap 'exit 143' TERM
}
at_end() {
  local status=$? directory
  trap - EXIT INT TERM
  for directory in "${references[@]}"; do "$hadoop_tests/namenode.sh" stop "$directory" > /dev/null || true; done
  for directory in "${masters_dirs[@]}"; do
    "$repository/tools/cluster" stop --dir "$directory" --bin "$bin" > /dev/null || true
  done
  if ((status == 0)); then
    rm -rf "$work"
  else
    echo "$script: logs and data are left in $work" >&2
  fi
  exit "$status"
}

# start_reference NAME [--data-node] [KEY=VALUE]...: a NameNode in $work/NAME; its address in `reference_address`.
start_reference() {
  local directory=$work/$1
  shift
  references+=("$directory")
  "$hadoop_tests/namenode.sh" start "$directory" "$@" > "$work/reference.out" || {
    cat "$work/reference.out" >&2
    die "the reference did not start"
  }
  reference_address=$(cat "$directory/address")
}

# need_masters [DIRECTORY]: our programs from DIRECTORY, or else JFS_BIN, or else built now; sets `bin`. Only tests with data
# servers need storaged there.
need_masters() {
  bin=${1:-${JFS_BIN:-}}
  if [[ -z $bin ]]; then
    # shellcheck source=tools/import_load.sh
    . "$repository/tools/import_load.sh"
    say "builds the masters"
    bin=$repository/.cache/hadoop/bin
    (cd "$repository" && build_programs "$bin") || die "the masters do not build, see above"
  fi
  [[ -x $bin/namespaced && -x $bin/jindo ]] || die "there are no programs namespaced and jindo in $bin"
}

# start_masters NAME: three masters and a data server in $work/NAME; their client addresses in `masters`, with commas.
start_masters() {
  local directory=$work/$1
  masters_dirs+=("$directory")
  "$repository/tools/cluster" start --dir "$directory" --bin "$bin" --data-servers 1 \
    --set "hadoop.user.group.static.mapping.overrides=$user_groups" > "$work/masters.out" 2>&1 || {
    cat "$work/masters.out" >&2
    die "the masters did not start"
  }
  masters=$("$repository/tools/cluster" masters --dir "$directory" --bin "$bin")
}
