name: CI
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  ci:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: [lint, test, sanitize]
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:12
      # The tests create namespaces, need an init process that reaps orphans, and keep files in /dev/shm.
      options: --privileged --init --shm-size 2g
    steps:
      - uses: actions/checkout@v4
      - run: .ci/run ${{ matrix.part }}
