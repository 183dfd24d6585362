# shellcheck shell=bash disable=SC2034
# Sourced by the scripts of this folder: where Hadoop's jars and our classes are.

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
