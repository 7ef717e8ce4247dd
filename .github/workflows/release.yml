# Publishes the wheel, a zip archive of the site, and the container image when a tag such as v0.1.0 is pushed.
# No setup is required. If this workflow is a trusted publisher (CONTRIBUTING.md), it also uploads the wheel to PyPI.
name: release
on:
  push:
    tags: ["v*"]
permissions: {}

jobs:
  tests:
    uses: ./.github/workflows/tests.yml
    with:
      all: true
    permissions:
      contents: read

  build:
    needs: tests
    runs-on: ubuntu-latest
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - run: python docs/publisher.py "$GITHUB_REPOSITORY"
      - run: python -m pip install -c tests/constraints.txt -e ".[docs]" build
      - name: Check that the tag matches the version
        run: test "$GITHUB_REF_NAME" = "v$(python -c 'import hasim; print(hasim.__version__)')"
      - run: python -m build --wheel
      - run: python docs/build.py --live --intersphinx site
      - run: (cd site && zip -qr ../hasim-site.zip .)
      - name: Extract the release notes from the changelog
        run: awk -v version="${GITHUB_REF_NAME#v}" '/^## /{on = $2 == version; next} on' CHANGELOG.md > notes.md
      - run: gh release create "$GITHUB_REF_NAME" --notes-file notes.md dist/*.whl hasim-site.zip
        env:
          GH_TOKEN: ${{ github.token }}
      - uses: actions/upload-artifact@v7
        with:
          name: wheel
          path: dist/*.whl

  # This job fails if no trusted publisher is configured, which does not affect the release.
  index:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    continue-on-error: true
    permissions:
      id-token: write
    environment: pypi
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: wheel
          path: dist
      - uses: pypa/gh-action-pypi-publish@release/v1

  image:
    needs: build  # which rejects a tag that does not match the version
    runs-on: ubuntu-latest
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@v7
      - run: python3 docs/publisher.py "$GITHUB_REPOSITORY"
      - name: Build and push the image with the version and latest tags
        run: |
          image="ghcr.io/${GITHUB_REPOSITORY,,}"
          echo "$TOKEN" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          docker build --file binder/Containerfile --tag "$image:${GITHUB_REF_NAME#v}" --tag "$image:latest" \
            --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" .
          docker push --all-tags "$image"
        env:
          TOKEN: ${{ github.token }}
