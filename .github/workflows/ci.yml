name: ci
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  version:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v7
        with:
          # The check needs the tags, and the commits of earlier releases.
          fetch-depth: 0
      - run: bash .ci/check-version
  test:
    runs-on: ubuntu-latest
    # On two slow cores, the longest part takes less than half of this.
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        parts: [types lint unit e2e, macos simulated, slow-unit, slow-e2e, slice]
    env:
      SPLITBRAIN_KEEP_SCRATCH: 1
    steps:
      - uses: actions/checkout@v7
        with:
          # The base of the branch chooses the slice.
          fetch-depth: 0
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - if: matrix.parts == 'slice'
        uses: mamba-org/setup-micromamba@v3
      - run: bash .ci/run ${{ matrix.parts }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: runs-${{ matrix.parts }}
          path: |
            .splitbrain/runs
            /tmp/sb-tests-*/**/.splitbrain/runs/*/*.json*
          include-hidden-files: true
          if-no-files-found: ignore
  macos:
    runs-on: macos-latest
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      - run: npm test -- unit slow-unit macos
  deep:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    # The longest time that GitHub allows. The part `e2e` takes over two hours on two cores of an AMD EPYC.
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        part: [unit, e2e, labs, bench, course, generated, growth, load, page, search, seeds, threads]
    env:
      SPLITBRAIN_REQUIRE_SERVERS: 1
      SPLITBRAIN_KEEP_SCRATCH: 1
      NEEDS_CONDA: ${{ contains(fromJSON('["e2e", "labs", "course"]'), matrix.part) }}
      # SPLITBRAIN_CORPORA is not set: the published histories are not in this repository, so their tests are skipped.
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - if: env.NEEDS_CONDA == 'true'
        uses: mamba-org/setup-micromamba@v3
      - if: env.NEEDS_CONDA == 'true'
        run: |
          for server in mongodb nomad vault; do
            folder=$(bash .ci/install-conda "$server")
            PATH="$PATH:$folder"
          done
          echo "PATH=$PATH" >> "$GITHUB_ENV"
          bash .ci/install-conda redis8
          bash .ci/install-conda valkey
      - run: bash .ci/install-servers --full ${{ matrix.part }} && npm ci
      - run: npm run test:full -- ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: runs-${{ matrix.part }}
          path: |
            .splitbrain/runs
            /tmp/sb-tests-*/**/.splitbrain/runs/*/*.jsonl
          include-hidden-files: true
          if-no-files-found: ignore
