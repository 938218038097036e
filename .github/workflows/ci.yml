name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # The nightly suites together exceed the time limit of a job.
  plan:
    runs-on: ubuntu-latest
    outputs:
      commands: ${{ steps.nightly.outputs.commands || '[".ci/run"]' }}
    steps:
      - uses: actions/checkout@v4
      - id: nightly
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: .ci/nightly --list | jq -Rnr '"commands=\([".ci/nightly " + inputs])"' >>"$GITHUB_OUTPUT"

  test:
    needs: plan
    strategy:
      fail-fast: false
      matrix:
        command: ${{ fromJSON(needs.plan.outputs.commands) }}
    runs-on: ubuntu-latest
    timeout-minutes: 360
    container:
      image: node:20-bookworm  # Debian 12 with git, and Node.js for the browser tests
      options: --init  # reaps the processes that the fault tests orphan
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # clang-tidy compares with an earlier commit
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
      - run: ${{ matrix.command }}
        env:
          BOOKSTORE_LINT_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}

  ubuntu:
    name: README commands on Ubuntu, with the conda-forge toolchain
    runs-on: ubuntu-latest
    timeout-minutes: 120
    env:
      BOOKSTORE_WERROR: 'ON'
    steps:
      - uses: actions/checkout@v4
      - run: ./bookstore up --detach
      - run: ./bookstore demo
      - run: ./bookstore down
      - run: ./bookstore test
