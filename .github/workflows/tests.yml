# Each change: all of .ci/run in shards, and the quick tier with Node.js alone, on the oldest and the newest release that package.json allows.
name: tests
on:
  workflow_dispatch:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
jobs:
  shard:
    strategy:
      fail-fast: false
      matrix:
        shard: [1/4, 2/4, 3/4, 4/4]
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
        with:
          # Earlier releases are built from the history.
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      # Root, for the tests of containers and networks. PATH is kept for Node.js and micromamba.
      - run: sudo env "PATH=$PATH" TRIMAST_CI_MINUTES=40 .ci/run ${{ matrix.shard }}
  quick:
    strategy:
      fail-fast: false
      matrix:
        node: ["26.14.0", latest]
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci && npm test
