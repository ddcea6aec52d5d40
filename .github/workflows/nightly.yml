# The long runs of test/long-runs.md, and the whole suite, with a seed that no run has played. Pin a seed that finds something: test/kit/seeds.ts.
name: nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      seed:
        description: The seed of a run to repeat. Without it, a new one.
        required: false
permissions:
  contents: read
jobs:
  seed:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      seed: ${{ steps.draw.outputs.seed }}
    steps:
      - id: draw
        env:
          GIVEN: ${{ inputs.seed }}
        run: echo "seed=${GIVEN:-$((SRANDOM % 2000000000))}" | tee -a "$GITHUB_OUTPUT" "$GITHUB_STEP_SUMMARY"
  suite:
    needs: seed
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    env:
      TRIMAST_SEED: ${{ needs.seed.outputs.seed }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - run: sudo env "PATH=$PATH" "TRIMAST_SEED=$TRIMAST_SEED" .ci/run
  long:
    needs: seed
    strategy:
      fail-fast: false
      matrix:
        command:
          - npm run test:long
          - npm run sim -- --seeds 10000
          - npm run sim -- starts --seeds 5000
          - npm run sim -- resize --seeds 2000
          - npm run sim -- liveness --seeds 1000
          - npm run sim -- kubernetes --seeds 100
          - npm run sim -- lasting --seed 0 --seeds 400
          - npm run sim -- writes --seeds 1000
          - npm run sim -- caches --seeds 100
          - npm run sim -- loops --seeds 1000
          - npm run sim -- guarantees --seeds 100
          - npm run floor
          - npm run mutate
          - npm run chaos -- --minutes 5 --masters 5
          - npm run chaos -- disks --faults 1000
          - npm run chaos -- accidents
          - npm run chaos -- procedures --peers ../etcd
          - npm run chaos -- sick
          - npm run chaos -- links
          - npm run chaos -- loops
          - npm run chaos -- api
          - npm run chaos -- contenders
          - npm run chaos -- embedded
          - npm run chaos -- image
          - npm run chaos -- examples
          - npm run chaos -- planned
          - npm run chaos -- resizes
          - npm run chaos -- restores
          - npm run chaos -- ranges --minutes 5
          - npm run chaos -- writes --minutes 10
          - npm run chaos -- nodes
          - npm run chaos -- traffic
          - npm run chaos -- clients
          - npm run chaos -- planted
          - npm run chaos -- libraries
          - npm run chaos -- stacks
          - npm run chaos -- bugs
          - npm run chaos -- experience
          - npm run chaos -- applications
          - npm run chaos -- commands --faults 1000
          - npm run chaos -- parity --repeats 20
          - npm run chaos -- tools
          - npm run chaos -- upgrade
          - npm run chaos -- year
          - npm run chaos -- pairs
          - npm run soak
          - npm run soak -- day --minutes 60
          - npm run machine -- ../machine busybox.tar
          - npm run windows
          - npm run bench -- put failover
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    env:
      TRIMAST_SEED: ${{ needs.seed.outputs.seed }}
      COMMAND: ${{ matrix.command }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: ./.github/actions/prepare
      - name: An emulator and an image
        if: startsWith(matrix.command, 'npm run machine')
        run: |
          sudo apt-get update
          sudo apt-get install -y debootstrap debian-archive-keyring qemu-system-x86
          docker pull busybox:latest
          docker save busybox:latest --output busybox.tar
      - name: A recent etcd
        if: endsWith(matrix.command, '../etcd')
        run: |
          mkdir ../etcd
          curl -fsSL https://github.com/etcd-io/etcd/releases/download/v3.7.1/etcd-v3.7.1-linux-amd64.tar.gz | tar -xz -C ../etcd --strip-components 1
      - name: Package managers, runtimes and pytest
        if: endsWith(matrix.command, 'tools')
        run: |
          npm install --global --force pnpm @yarnpkg/cli-dist bun deno
          sudo apt-get update
          sudo apt-get install -y python3-pytest
      - name: Patroni and tooz
        if: endsWith(matrix.command, 'applications')
        run: |
          sudo apt-get update
          sudo apt-get install -y postgresql python3-venv
          sudo python3 -m venv /opt/applications
          sudo /opt/applications/bin/pip install 'patroni[etcd3]' psycopg2-binary tooz etcd3gw
          echo /opt/applications/bin >>"$GITHUB_PATH"
      - name: Proxies and h2load
        if: endsWith(matrix.command, 'stacks')
        run: |
          sudo apt-get update
          sudo apt-get install -y haproxy nginx nghttp2-client
      - name: podman
        if: endsWith(matrix.command, 'image')
        run: |
          sudo apt-get update
          sudo apt-get install -y podman podman-compose netavark aardvark-dns iptables
      - name: Wine
        if: matrix.command == 'npm run windows'
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends wine wine64
          build="node-$(node --version)-win-x64"
          curl --fail --silent --show-error --output "$RUNNER_TEMP/node.zip" "https://nodejs.org/dist/$(node --version)/$build.zip"
          unzip -q "$RUNNER_TEMP/node.zip" -d "$RUNNER_TEMP"
          echo "WINDOWS_NODE=$RUNNER_TEMP/$build" >>"$GITHUB_ENV"
      - name: protoc, for the Rust client
        if: endsWith(matrix.command, 'libraries')
        run: |
          sudo apt-get update
          sudo apt-get install -y protobuf-compiler
      - name: ${{ matrix.command }}
        run: sudo env "PATH=$PATH" "RUSTUP_HOME=$HOME/.rustup" "TRIMAST_SEED=$TRIMAST_SEED" "WINDOWS_NODE=$WINDOWS_NODE" bash -c "source .ci/install && npm ci && $COMMAND"
