# The first minutes of a cluster on the three systems that people have. Masters, the store, the API and hollow nodes run on all of them.
name: machines
on:
  workflow_dispatch:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
jobs:
  quick-tier:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: npm test
  first-minutes:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    defaults:
      run:
        shell: bash
    env:
      KUBECONFIG: .trimast/kubeconfig
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with:
          node-version: 26
          cache: npm
      - uses: azure/setup-kubectl@v4
      - run: npm ci
      - name: Start three masters, which outlive this step
        run: node dist/trimast.js up --detach
      - name: They answer
        run: node dist/trimast.js status
      - name: A hundred pods
        run: |
          kubectl create deployment web --image=nginx
          kubectl scale deployment web --replicas=100
          kubectl rollout status deployment web --timeout=2m
      - name: The leader is killed, and comes back
        run: |
          node dist/trimast.js kill leader
          kubectl get deployment web
          node dist/trimast.js start --all
          node dist/trimast.js status
      - name: A master is paused, and goes on
        if: runner.os != 'Windows'
        run: |
          node dist/trimast.js pause m1
          node dist/trimast.js resume m1
          node dist/trimast.js status
      - name: The network is cut for three seconds
        run: |
          node dist/trimast.js partition leader --for 3s
          node dist/trimast.js doctor
      - name: All stops and starts with its data
        run: |
          node dist/trimast.js down
          node dist/trimast.js up --detach
          kubectl get deployment web
          node dist/trimast.js reset --yes
      - name: Logs of the masters
        if: failure()
        run: tail -n 50 .trimast/logs/*.log || true
