# Runs the lab's tests after each push. The library is in the folder .lab, so Go is all they need.
name: tests

on: [push, pull_request, workflow_dispatch]

permissions:
  contents: read

jobs:
  lab:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    defaults:
      run:
        working-directory: MODULE
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version: "VERSION"
          cache-dependency-path: MODULE/go.sum
      - name: Test under faults
        run: go tool lab run .
      - name: Count the points
        if: ${{ !cancelled() }}
        run: go tool lab grade .
