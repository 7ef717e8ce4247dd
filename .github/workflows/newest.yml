# Tests the Board with the newest releases that pyproject.toml allows. The other workflows use pinned versions.
name: newest
on:
  schedule:
    - cron: "43 4 * * 1"
  workflow_dispatch:
permissions:
  contents: read

jobs:
  jupyter:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - run: python -m pip install -e ".[dev]"
      # JupyterLite and Binder install their own pinned versions.
      - run: >-
          python -m pytest -n auto --strict-skips --tier default --tier browser tests/lab
          --ignore-glob "*/test_lite*" --ignore tests/lab/test_binder.py
