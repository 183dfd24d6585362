#!/usr/bin/env bash
# libfuse reports parallel directory operations as enabled, but never asks the kernel for them.
#
# version:  libfuse 3.14.0 (Debian 12, 3.14.0-4)
# needs:    Debian 12 with apt-get, gcc, root and /dev/fuse
#
# The header says that FUSE_CAP_PARALLEL_DIROPS is on by default, and a file system's init callback finds it among
# the wanted capabilities. Here each lookup takes a second. Four lookups in four directories overlap, so the server
# has enough threads. Four in one directory arrive one after the other. For a network file system, one slow name
# therefore holds up every other user of its directory. libfuse's pull request 861 passes the flag on.
#
# The expected output is at the end of this script. Exit status 0: libfuse still behaves like this.
set -euo pipefail

work=$(mktemp -d)
trap 'umount "$work/mount" 2> /dev/null || true; rm -rf "$work"' EXIT
cd "$work"

apt-get download libfuse3-3=3.14.0-4 libfuse3-dev=3.14.0-4 > log 2>&1 || { cat log >&2; exit 1; }
for package in ./*.deb; do dpkg-deb -x "$package" root; done

cat > slow.c <<'PROGRAM'
#define FUSE_USE_VERSION 31
#include <errno.h>
#include <fuse.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static atomic_int running;

static void* start(struct fuse_conn_info* connection, struct fuse_config* config) {
  printf("parallel directory operations are wanted: %s\n", connection->want & FUSE_CAP_PARALLEL_DIROPS ? "yes" : "no");
  fflush(stdout);
  return NULL;
}

// Names with "slow" are missing, and all others are directories.
static int look_up(const char* path, struct stat* status, struct fuse_file_info* file) {
  status->st_mode = S_IFDIR | 0755;
  if (strstr(path, "slow") == NULL) return 0;
  dprintf(1, "%d\n", ++running);
  sleep(1);
  --running;
  return -ENOENT;
}

int main(int count, char** words) {
  const struct fuse_operations operations = {.init = start, .getattr = look_up};
  return fuse_main(count, words, &operations, NULL);
}
PROGRAM
gcc -I root/usr/include/fuse3 slow.c "$(find root -name libfuse3.a)" -o slow
mkdir mount
./slow -f mount >> served &
for _ in {1..100}; do mountpoint -q mount || sleep 0.1; done

most_at_once() {
  local path lookups=()
  : > served
  for path in "$@"; do
    stat "mount/$path" 2> /dev/null &
    lookups+=($!)
  done
  wait "${lookups[@]}" || true
  sort -n served | tail -n 1
}
{
  cat served
  echo "lookups at once, in four directories: $(most_at_once {a,b,c,d}/slow)"
  echo "lookups at once, in one directory: $(most_at_once e/slow{1,2,3,4})"
} > output

cat output
diff - output <<'EXPECTED' || { echo "libfuse behaves differently now" >&2; exit 1; }
parallel directory operations are wanted: yes
lookups at once, in four directories: 4
lookups at once, in one directory: 1
EXPECTED
