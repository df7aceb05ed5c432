name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    uses: ./.github/workflows/test.yaml
    with:
      run: all

  scan:
    uses: ./.github/workflows/scan.yaml

  new-seeds:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part:
          [
            simulator,
            fuzzers,
            properties,
            chaos-recommended,
            chaos-default,
            chaos-bfd,
            chaos-ipv6,
            lasting,
            compare-one-node,
            compare-two-nodes,
            compare-flat,
            compare-second-card,
            compare-two-racks,
            compare-edge-nodes,
            compare-hypervisor,
            compare-one-server,
            compare-three-servers,
            soak,
          ]
    # test.yaml explains this container.
    container:
      image: buildpack-deps:bookworm
      options: --privileged --init --cgroupns=host --volume /tmp --volume /lib/modules:/lib/modules:ro
    steps:
      - uses: actions/checkout@v5
        with:
          # The chaos test rolls back to the last release.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: apt-get update
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          generate-run-shell: false
      - run: ./run nightly ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.part }}
          path: .artifacts
          include-hidden-files: true
          retention-days: 7
