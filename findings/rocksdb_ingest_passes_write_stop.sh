#!/usr/bin/env bash
# RocksDB goes on ingesting files while it has stopped all other writes.
#
# version:  RocksDB 7.8.3 (Debian 12, 7.8.3-2)
# needs:    Debian 12 with apt-get, g++, and the libraries that librocksdb7.8 depends on
#
# With 36 files in level 0, RocksDB stops writes until a compaction has caught up
# (level0_stop_writes_trigger). Here the thread for compactions is busy, and 60 files with the same key are
# ingested. Each one is accepted at once. Level 0 grows to 54 files, and each read has to look at all of them.
# An ordinary write is stopped at the same time. So a program that ingests needs a limit of its own.
#
# The first ingestion also logs a warning about a file without a unique id, although RocksDB itself wrote it.
#
# The expected output is at the end of this script. Exit status 0: RocksDB still behaves like this.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

apt-get download librocksdb7.8=7.8.3-2 librocksdb-dev=7.8.3-2 > log 2>&1 || { cat log >&2; exit 1; }
for package in ./*.deb; do dpkg-deb -x "$package" root; done
library=$(dirname "$(find "$work/root" -name librocksdb.so)")

cat > ingest.cc <<'PROGRAM'
#include <rocksdb/db.h>
#include <rocksdb/sst_file_writer.h>
#include <unistd.h>

#include <iostream>

int main() {
  rocksdb::Options options;
  options.create_if_missing = true;
  rocksdb::DB* db = nullptr;
  if (!rocksdb::DB::Open(options, "db", &db).ok()) return 1;
  options.env->Schedule([](void*) { pause(); }, nullptr, rocksdb::Env::LOW);

  int accepted = 0;
  for (int i = 0; i < 60; ++i) {
    rocksdb::SstFileWriter file(rocksdb::EnvOptions(), options);
    if (!file.Open("next").ok() || !file.Put("key", std::to_string(i)).ok() || !file.Finish().ok()) return 1;
    accepted += db->IngestExternalFile({"next"}, rocksdb::IngestExternalFileOptions()).ok();
  }
  std::string files, stopped;
  db->GetProperty("rocksdb.num-files-at-level0", &files);
  db->GetProperty("rocksdb.is-write-stopped", &stopped);
  rocksdb::WriteOptions impatient;
  impatient.no_slowdown = true;
  std::cout << "writes stop at " << options.level0_stop_writes_trigger << " files\n"
            << "ingestions accepted: " << accepted << "\nfiles in level 0: " << files
            << "\nwrites are stopped: " << stopped
            << "\nan ordinary write: " << db->Put(impatient, "other", "").ToString() << std::endl;
  db->GetOptions().info_log->Flush();
  _exit(0);
}
PROGRAM
g++ -std=c++17 -I root/usr/include ingest.cc -L "$library" -Wl,-rpath,"$library" -lrocksdb -o ingest
./ingest > output
echo "warnings about a unique id: $(grep -c 'without unique ID' db/LOG)" >> output

cat output
diff - output <<'EXPECTED' || { echo "RocksDB behaves differently now" >&2; exit 1; }
writes stop at 36 files
ingestions accepted: 60
files in level 0: 54
writes are stopped: 1
an ordinary write: Result incomplete: Write stall
warnings about a unique id: 1
EXPECTED
