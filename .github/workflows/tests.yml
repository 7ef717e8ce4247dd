# Pushes and pull requests run a sample of each tier. The nightly run and the release workflow run every test.
name: tests
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
    inputs:
      all:
        description: Run every test
        type: boolean
        default: true
  workflow_call:
    inputs:
      all:
        type: boolean
        default: true
permissions:
  contents: read
concurrency:
  group: tests-${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: true
env:
  ALL: ${{ github.event_name == 'schedule' || inputs.all == true }}

jobs:
  debian:
    name: ${{ matrix.step }}
    strategy:
      fail-fast: false
      matrix:
        step: [lint, default, slow, conformance, differential, browser, packaging]
    runs-on: ubuntu-latest
    timeout-minutes: 150
    container:
      image: python:3.15-bookworm # The differential tests expect Debian 12's Pacemaker.
      # Chromium needs the host's shared memory, and the differential tier creates a network namespace.
      options: --ipc=host --cap-add=SYS_ADMIN --cap-add=NET_ADMIN
    steps:
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      # A complete run starts with an empty cache, and so replaces it for the following day.
      - name: Restore the output of the real programs
        if: matrix.step == 'differential' && env.ALL != 'true'
        uses: actions/cache/restore@v6
        with:
          path: .pytest_cache/d/real-programs
          key: real-programs-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: real-programs-
      - run: bash .ci/run ${{ env.ALL == 'true' && '--all' || '' }} --only ${{ matrix.step }} -m "not unpublished"
      # A failed run saves the cache too, because it has evicted the entries that the failed tests used.
      - name: Save the output of the real programs
        if: matrix.step == 'differential' && !cancelled()
        uses: actions/cache/save@v6
        with:
          path: .pytest_cache/d/real-programs
          key: real-programs-${{ github.run_id }}-${{ github.run_attempt }}

  # The default tier in the environments that the other jobs do not cover.
  platforms:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
        python: ["3.14", "3.15"]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: ${{ matrix.python }}
      - run: |
          python -m pip install --only-binary :all: -c tests/constraints.txt ".[test]"
      - run: python -m pytest -n auto ${{ env.ALL == 'true' && '--exhaustive' || '' }}

  coverage:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - run: python -m pip install -c tests/constraints.txt -e ".[test]"
      - run: python -m pytest -n auto --tier default --tier slow --cov --cov-report=html
      - run: python -m coverage report --format=markdown >> "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: coverage
          path: htmlcov
