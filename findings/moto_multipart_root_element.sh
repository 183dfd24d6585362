#!/usr/bin/env bash
# moto answers CompleteMultipartUpload with a root element that S3's API does not have.
#
# version:  moto 5.0.28 and 5.2.1, from PyPI
# needs:    Python 3.9 or later with venv, curl
#
# S3 documents the element CompleteMultipartUploadResult. This call can fail after its status 200 was sent, so a client has to
# tell success from failure by the body. One that looks for the documented name takes a completed upload for a failed one, and
# repeats it. The older release has the documented name.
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

# s3 METHOD PATH FLAG...: prints the body.
s3() {
  curl -sf -D headers --noproxy '*' --aws-sigv4 aws:amz:us-east-1:s3 --user someone:something -H 'Content-Type: text/plain' \
    -X "$1" "${@:3}" "http://127.0.0.1:$port/$2"
}
root() { python3 -c 'import sys, xml.etree.ElementTree as xml; print(xml.parse(sys.stdin).getroot().tag.split("}")[-1])'; }

python3 -m venv venv
for version in 5.0.28 5.2.1; do
  venv/bin/pip install -q "moto[s3]==$version" flask==3.1.0 flask-cors==5.0.1 >&2
  port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
  venv/bin/moto_server -H 127.0.0.1 -p "$port" > log 2>&1 &
  server=$!
  for _ in {1..120}; do
    if s3 PUT lake > /dev/null; then break; fi
    sleep 1
  done
  begun=$(s3 POST 'lake/object?uploads=')
  upload=$(sed -n 's/.*<UploadId>\(.*\)<\/UploadId>.*/\1/p' <<< "$begun")
  s3 PUT "lake/object?partNumber=1&uploadId=$upload" --data-binary contents > /dev/null
  part="<Part><PartNumber>1</PartNumber><ETag>$(sed -n 's/^etag: \(".*"\).*/\1/Ip' headers)</ETag></Part>"
  completed=$(s3 POST "lake/object?uploadId=$upload" --data-binary "<CompleteMultipartUpload>$part</CompleteMultipartUpload>")
  echo "$version: $(root <<< "$begun"), $(root <<< "$completed"), $(s3 GET lake/object)"
  stop
  server=
done > output

cat output
diff - output <<'EXPECTED' || { echo "moto behaves differently now" >&2; exit 1; }
5.0.28: InitiateMultipartUploadResult, CompleteMultipartUploadResult, contents
5.2.1: InitiateMultipartUploadResult, CompleteMultipartUploadResponse, contents
EXPECTED
