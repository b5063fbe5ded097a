#!/usr/bin/env bash
# Gradescope runs this once, when it builds the image. It installs Go and fills the build cache.
# AUTOGRADER and GO_DOWNLOADS let you try it elsewhere.
set -euo pipefail
root=${AUTOGRADER:-/autograder}
source "$root/source/settings.sh"
tools=$root/lab
umask 022
mkdir -p "$tools/home"

# A seed repeats only with the same version of Go.
if [ "$("$tools/go/bin/go" env GOVERSION 2>/dev/null)" = "$go_version" ]; then
	echo "$go_version is installed"
elif [ "$(GOTOOLCHAIN=local go env GOVERSION 2>/dev/null)" = "$go_version" ]; then
	rm -rf "$tools/go"
	ln -s "$(GOTOOLCHAIN=local go env GOROOT)" "$tools/go"
else
	if ! command -v curl >/dev/null; then
		apt-get update
		apt-get install -y curl ca-certificates
	fi
	url=${GO_DOWNLOADS:-https://dl.google.com/go}/$go_version.linux-amd64.tar.gz
	curl -fsSL --retry 3 -o "$tools/go.tar.gz" "$url"
	echo "$(curl -fsSL --retry 3 "$url.sha256")  $tools/go.tar.gz" | sha256sum -c -
	rm -rf "$tools/go"
	tar -C "$tools" -xzf "$tools/go.tar.gz"
	rm "$tools/go.tar.gz"
fi

install -m 755 "$root/source/lab" "$tools/lab"
install -m 644 "$root/source/parts.yaml" "$tools/parts.yaml"
bash "$root/source/run_autograder" --warm
