#!/bin/sh
# The command with which Prism starts a worker: see "On a cluster" in README.md.
#
# Beam's program container, which must be on the PATH, fetches the job's binary and runs it. Prism
# can't start it directly, since it puts quotes around the worker's ID in its first argument.
set -eu
id=$(printf %s "$1" | tr -d "'")
shift
staged=$(mktemp -d)
# Prism kills this process at the end of the job, so another one must clean up.
(
	while kill -0 $$; do sleep 1; done
	rm -rf "$staged"
) >/dev/null 2>&1 &
exec container --semi_persist_dir="$staged" "$id" "$@"
