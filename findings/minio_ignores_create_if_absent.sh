#!/usr/bin/env bash
# MinIO of February 2024 overwrites an object although the PUT has `If-None-Match: *`, and answers with status 200.
#
# version:  MinIO RELEASE.2024-02-06T21-36-22Z and RELEASE.2025-01-20T14-49-07Z with one drive, from conda-forge
# needs:    micromamba, curl 7.75 or later
#
# The header means "create only if absent", on which table formats and logs in a bucket base their commits. The old release
# does evaluate the header: with the object's own ETag it answers 304, as to a GET. It only takes `*` for an ETag that does not match. So
# two writers of one commit both succeed, and the first one's is lost. The later release answers 412 to both forms.
#
# The expected output is at the end of this script. Exit status 0: both releases still behave like this.
set -euo pipefail

work=$(mktemp -d)
server=
stop() {
  if [[ -z $server ]]; then return; fi
  kill "$server" 2> /dev/null || true
  wait "$server" || true
}
trap 'stop; rm -rf "$work"' EXIT
cd "$work"
export MINIO_ROOT_USER=someone MINIO_ROOT_PASSWORD=something

# s3 METHOD PATH FLAG...: prints the status.
s3() {
  curl -s -o body -D headers -w '%{http_code}' --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 --user someone:something \
    -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -H 'Content-Type: text/plain' -X "$1" "${@:3}" "http://127.0.0.1:$port/$2" || true
}

for version in 2024.02.06.21.36.22 2025.01.20.14.49.07; do
  micromamba create -y -q -r "$work/mamba" -p "$work/$version" -c conda-forge "minio-server=$version" >&2
  port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
  HOME=$work "$version/bin/minio" server --address "127.0.0.1:$port" "data-$version" > log 2>&1 &
  server=$!
  for _ in {1..120}; do
    if [[ $(s3 PUT lake) == 200 ]]; then break; fi
    sleep 1
  done
  echo "$version, first commit: $(s3 PUT lake/commit -H 'If-None-Match: *' --data-binary first)"
  etag=$(sed -n 's/^etag: \(".*"\).*/\1/Ip' headers)
  echo "  second, with the ETag: $(s3 PUT lake/commit -H "If-None-Match: $etag" --data-binary second)"
  echo "  second, with *: $(s3 PUT lake/commit -H 'If-None-Match: *' --data-binary second)"
  echo "  read: $(s3 GET lake/commit) $(cat body)"
  stop
  server=
done > output

cat output
diff - output <<'EXPECTED' || { echo "MinIO behaves differently now" >&2; exit 1; }
2024.02.06.21.36.22, first commit: 200
  second, with the ETag: 304
  second, with *: 200
  read: 200 second
2025.01.20.14.49.07, first commit: 200
  second, with the ETag: 412
  second, with *: 412
  read: 200 first
EXPECTED
