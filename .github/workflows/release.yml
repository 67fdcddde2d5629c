name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
jobs:
  ci:
    uses: ./.github/workflows/ci.yml
  pack:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: bash .ci/check-version "$GITHUB_REF_NAME"
      - run: npm ci --no-audit --no-fund && npm pack
      - uses: actions/upload-artifact@v7
        with:
          name: package
          path: splitbrain-*.tgz
          if-no-files-found: error
  # Every system tests the very file that is released, installed into an empty project.
  test-package:
    needs: pack
    runs-on: ${{ matrix.os }}
    timeout-minutes: 15
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci --no-audit --no-fund
      - uses: actions/download-artifact@v8
        with:
          name: package
      - run: SPLITBRAIN_PACKAGE="splitbrain-${GITHUB_REF_NAME#v}.tgz" npm run test:one -- test/e2e/package.slow.test.ts
  draft:
    needs: [ci, test-package]
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: package
      - run: >-
          gh release create "$GITHUB_REF_NAME" splitbrain-*.tgz --draft --verify-tag --title "$GITHUB_REF_NAME"
          --notes "The changes are listed in CHANGELOG.md#upgrading."
