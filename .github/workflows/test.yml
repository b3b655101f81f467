# Runs all tests on a fresh Debian 12 and 13 with Node.js 20.
name: test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        debian: [bookworm, trixie]
    runs-on: ubuntu-latest
    container:
      image: node:20-${{ matrix.debian }}
      # Tests kill launchers, and only an init process removes their dead children.
      options: --init
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
        with:
          # A test builds the last release from the history.
          fetch-depth: 0
      # The workspace belongs to the runner's user, and the container runs as root.
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE" && git config --system --add safe.directory "$GITHUB_WORKSPACE/.git"
      - run: bash .ci/run
