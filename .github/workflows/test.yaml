name: test

on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      run:
        description: all, for every test in every combination
        type: string
        default: ""

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}-${{ inputs.run }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    container:
      # Debian with git and a C compiler. The tests install the rest.
      image: buildpack-deps:bookworm
      # For network namespaces and kubelets. containerd cannot put its overlays on the container's own.
      options: --privileged --init --cgroupns=host --volume /tmp --volume /lib/modules:/lib/modules:ro
    env:
      CI: "true"
    steps:
      - uses: actions/checkout@v5
        with:
          # The tests run earlier releases from the history.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: apt-get update
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          generate-run-shell: false
      - run: .ci/run ${RUN:+"$RUN"} --shard ${{ matrix.shard }}/${{ strategy.job-total }}
        env:
          RUN: ${{ inputs.run }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.shard }}
          path: .artifacts
          include-hidden-files: true
          retention-days: 7
