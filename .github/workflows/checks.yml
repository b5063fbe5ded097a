# Linux runs what must pass before a merge, and once a week every check. Linux, macOS and
# Windows run the quick tier with the newest release of Go 1.27.
# See main/docs/dev/contributing.md.
name: checks

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    env:
      FULL: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # make compat builds the last release
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      # The image has Chromium and ShellCheck. Chromium and bubblewrap need user namespaces.
      - name: Prepare the machine
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends qemu-user bubblewrap
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - if: env.FULL == 'false'
        run: .ci/run
        timeout-minutes: 40
      - if: env.FULL == 'true'
        run: make full
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs
          path: .checks
          include-hidden-files: true

  quick:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "1.27"
          check-latest: true
      - run: go test ./raft -race
      - if: ${{ !cancelled() }}
        run: go test ./... -timeout 30m
