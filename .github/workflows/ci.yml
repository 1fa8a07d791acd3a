name: CI
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
permissions:
  contents: read
jobs:
  ci:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        # Each change passes the three parts of the gate, side by side. The full run is for the night.
        part: ${{ fromJSON(github.event_name == 'schedule' && '["full"]' || '["lint", "test", "sanitize"]') }}
    runs-on: ubuntu-latest
    timeout-minutes: 120
    container:
      image: debian:12
      # The tests create namespaces, need an init process that reaps orphans, and keep files in /dev/shm.
      options: --privileged --init --shm-size 2g
    steps:
      - uses: actions/checkout@v7
      # Debian 12 has the libraries that the tests expect, but .ci/tools.sh must get GCC 16, Node.js 26 and Emscripten.
      - run: scripts/install_packages.sh ca-certificates
      - uses: mamba-org/setup-micromamba@v3
        with: { micromamba-binary-path: /usr/local/bin/micromamba, init-shell: none }
      - run: .ci/run ${{ matrix.part }}

  # Each night, an ordinary user types the README's two commands on distributions with GCC 16, in a path with a space.
  two-commands:
    name: ${{ matrix.image }}
    if: github.event_name == 'schedule'
    strategy:
      fail-fast: false
      matrix:
        image: ["debian:forky", "debian:sid", "fedora:latest", "archlinux:latest"]
    runs-on: ubuntu-latest
    timeout-minutes: 45
    container:
      image: ${{ matrix.image }}
      options: --privileged --init --shm-size 2g
    steps:
      - uses: actions/checkout@v7
      - run: .ci/two-commands
