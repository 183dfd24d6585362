#!/usr/bin/env bash
# Runs one pytest file under Bazel, with the programs of that build: run_pytest.sh FILE.
set -euo pipefail
export TMPDIR=$TEST_TMPDIR JFS_BIN=$TEST_TMPDIR/bin
mkdir -p "$JFS_BIN"
ln -sf "$PWD"/{server/master/namespaced,cli/jindo,ots_mock/server/ots_mock} "$JFS_BIN"
[[ -z ${TESTBRIDGE_TEST_ONLY:-} ]] || unset TEST_TOTAL_SHARDS  # pytest fails if a shard is empty
exec python3 -B -m pytest --junitxml="$XML_OUTPUT_FILE" -k "${TESTBRIDGE_TEST_ONLY:-}" "$@"
