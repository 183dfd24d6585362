#!/usr/bin/env bash
# A hard quota of MinIO lets a bucket grow to many times its limit, and then refuses writes although the bucket is empty.
#
# version:  MinIO RELEASE.2025-01-20T14-49-07Z with one drive, from conda-forge
# needs:    micromamba, curl 7.75 or later; up to a few minutes
#
# The quota is compared with a usage figure that lags behind writes and deletions. So a program cannot make room by deleting
# a small reserve: the bucket may be far above the limit. The refusal is a 400 with a code of its own, which a client takes
# for a bad request unless it knows that code.
#
# The expected output is at the end of this script. Exit status 0: this release still behaves like this.
set -euo pipefail

work=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$work"' EXIT
cd "$work"
micromamba create -y -q -r "$work/mamba" -p "$work/env" -c conda-forge minio-server=2025.01.20.14.49.07 >&2
port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
HOME=$work MINIO_ROOT_USER=someone MINIO_ROOT_PASSWORD=something env/bin/minio server --address "127.0.0.1:$port" data > log 2>&1 &

# call METHOD PATH [FILE]: prints the status.
call() {
  local file=${3:-/dev/null}
  curl -s -o body -w '%{http_code}\n' --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 --user someone:something -X "$1" \
    -H "x-amz-content-sha256: $(sha256sum < "$file" | cut -c1-64)" -H 'Content-Type: text/plain' \
    --data-binary "@$file" "http://127.0.0.1:$port/$2" || true
}
# await STATUS METHOD PATH [FILE]
await() {
  for _ in {1..600}; do
    if [[ $(call "${@:2}") == "$1" ]]; then return; fi
    sleep 1
  done
  return 1
}

head -c 500000 /dev/urandom > half
echo > byte
echo '{"quota": 1000000, "size": 1000000, "quotatype": "hard"}' > quota
await 200 PUT lake
{
  echo "a hard quota of 1 MB: $(call PUT 'minio/admin/v3/set-bucket-quota?bucket=lake' quota)"
  echo "ten objects of 0.5 MB: $(for i in {1..10}; do call PUT "lake/$i" half; done | sort -u)"
  await 400 PUT lake/0 byte
  echo "later, one byte: 400 $(grep -o 'XMinio[A-Za-z]*' body)"
  echo "all objects deleted: $(for i in {0..10}; do call DELETE "lake/$i"; done | sort -u)"
  echo "one byte: $(call PUT lake/0 byte)"
} > output

cat output
diff - output <<'EXPECTED' || { echo "MinIO behaves differently now" >&2; exit 1; }
a hard quota of 1 MB: 200
ten objects of 0.5 MB: 200
later, one byte: 400 XMinioAdminBucketQuotaExceeded
all objects deleted: 204
one byte: 400
EXPECTED
