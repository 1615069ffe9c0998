# The shared steps of the scripts in this directory.
# shellcheck shell=bash
set -eu
cd "$(dirname "$0")/.."
# With this variable a test fails, rather than being skipped, when its tool is missing.
export CI=true
failed=

# Registries fail now and then. If all attempts fail, the tests report which tool is missing.
install_tools() {
  local attempt
  for attempt in 1 2 3; do
    timeout 900 build-tools/install-test-tools && break
    printf 'WARNING: attempt %d of 3 to install the test tools failed\n' "$attempt" >&2
    [ "$attempt" = 3 ] || sleep 20
  done
}

# Runs a command, and continues even if it fails.
step() { "$@" || failed="$failed $*;"; }

# Fails if a step has failed.
finish() {
  [ -n "$failed" ] || return 0
  # The end of a long log is what a CI system shows first.
  head -n 150 .nokv-build/test-logs/*/failures.txt 2>/dev/null || true
  printf 'Failed:%s\n' "${failed%;}"
  exit 1
}
