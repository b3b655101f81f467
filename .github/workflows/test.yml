# Runs all tests on a fresh Debian 12 and 13, and the quick set on other systems.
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
      image: node:26-${{ matrix.debian }}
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
  quick:
    strategy:
      fail-fast: false
      matrix:
        system: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      # On Ubuntu, the set-up installs the packages itself.
      - if: runner.os == 'macOS'
        run: |
          brew install qemu mbedtls@3
          brew install --cask gcc-arm-embedded
          echo "CPATH=$(brew --prefix mbedtls@3)/include" >> "$GITHUB_ENV"
          echo "LIBRARY_PATH=$(brew --prefix mbedtls@3)/lib" >> "$GITHUB_ENV"
      - run: npm test
  # Debian testing has no newlib, so the emulated boards get picolibc.
  picolibc:
    runs-on: ubuntu-latest
    container:
      image: debian:testing
      options: --init
    timeout-minutes: 30
    steps:
      - run: apt-get update && apt-get install --yes --no-install-recommends ca-certificates git libatomic1
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - run: git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm test
