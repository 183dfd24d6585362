# shellcheck shell=bash
# `nameraft migrate` unpacks this folder into the user's cache, and runs this script there. The
# first run fetches Hadoop's jars and compiles the tool.
set -euo pipefail
umask 077 # an image has all names and the keys of delegation tokens
here=$(dirname "$0")
jars=$(dirname "$here")/jars-$(sha256sum < "$here/pom.xml" | cut -c 1-12)
PATH=${JAVA_HOME:+$JAVA_HOME/bin:}$PATH

die() {
  echo "migrate: $*" >&2
  exit 1
}

install_tool() {
  flock 9
  [[ ! -f $here/migrate.jar || ! -d $jars ]] || return 0
  javac --release 17 --version &> /dev/null ||
    die "needs a JDK 17 or later: install default-jdk-headless, or set JAVA_HOME"
  echo "migrate: installing the tool into $(dirname "$here")"
  if [[ ! -d $jars ]]; then
    command -v mvn > /dev/null || die "needs Maven to fetch Hadoop's jars: install maven"
    rm -rf "$jars.new"
    mvn -q -B --strict-checksums -f "$here/pom.xml" dependency:copy-dependencies \
      -DincludeScope=runtime -DoutputDirectory="$jars.new" ||
      die "Maven could not fetch Hadoop's jars. Set a mirror in ~/.m2/settings.xml, or copy" \
        "$(dirname "$here") from a machine that has run this command"
    mv "$jars.new" "$jars"
  fi
  javac --release 17 -proc:none -Xlint:none -XDsuppressNotes -cp "$jars/*" -d "$here/classes" "$here"/*.java
  jar cf "$here/new.jar" -C "$here/classes" .
  mv "$here/new.jar" "$here/migrate.jar"
}

install_tool 9> "$jars.lock" >&2 < /dev/null
exec java -XX:+UseSerialGC -Xms128m -Xmn64m -XX:+ExitOnOutOfMemoryError \
  -cp "$here/migrate.jar:$jars/*:${HADOOP_CONF_DIR:-/etc/hadoop/conf}" nameraft.migrate.Main "$@"
