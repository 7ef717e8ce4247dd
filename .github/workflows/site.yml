# Publishes the documentation and the JupyterLite lessons as one site on GitHub Pages.
# To enable it, set Settings > Pages > Source to "GitHub Actions". Links are derived from the repository name.
name: site
on:
  push:
    branches: [main]
  workflow_dispatch:
permissions: {}
concurrency:
  group: site
  cancel-in-progress: true

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - run: python docs/publisher.py "$GITHUB_REPOSITORY"
      - run: python -m pip install -c tests/constraints.txt -e ".[dev]"
      - run: python docs/build.py --live --intersphinx site
      - name: Check that both plots appear in a browser
        run: python -m pytest --tier browser --strict-skips tests/lab/test_lite_smoke.py
        env:
          HASIM_ONLINE_SITE: site
      - uses: actions/upload-pages-artifact@v5
        with:
          path: site

  pyodide-versions:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.14" # Pyodide's version
      - run: python -m pip install -c binder/lite/constraints.txt -e ".[test]"
      - run: python -m pytest -n auto --tier default --tier slow tests/plotting

  publish:
    needs: [build, pyodide-versions]
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v5

  # Set the repository address on the first run, which links the READMEs to the published site.
  name:
    needs: publish
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - run: |
          grep -q github.com/OWNER/NAME pyproject.toml || exit 0
          python3 docs/publisher.py "$GITHUB_REPOSITORY"
          git config user.name "github-actions[bot]"
          git config user.email "github-actions[bot]@users.noreply.github.com"
          git commit --all --message "docs: set the repository address to $GITHUB_REPOSITORY"
          git push
