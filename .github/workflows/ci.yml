name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    name: Node ${{ matrix.node }}
    runs-on: ubuntu-latest
    # `.ci/run` installs Debian's packages as root. `--init` reaps the orphans that tests of kernels leave.
    container:
      image: node:${{ matrix.node }}-bookworm
      options: --init --shm-size=1g
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        # The oldest version in `engines`, and the newest release.
        node: ["26", current]
    steps:
      - uses: actions/checkout@v5
      - name: Let Git read a checkout that belongs to the runner
        run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run
