# The same checks as .ci/run, with a machine for each part.
name: test
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  quick:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v4
      - uses: ./.github/actions/setup
        with:
          part: quick
      - run: make test
  test-ci:
    runs-on: ubuntu-latest
    timeout-minutes: 40 # with empty caches
    strategy:
      fail-fast: false
      matrix:
        part: [lint, conversion, browser, chaos, mesh, other]
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: ./.github/actions/setup
        with:
          part: ${{ matrix.part }}
      - run: make test-ci PARTS=${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.part }}
          path: .cache/test
          include-hidden-files: true
  # One result for branch protection. It must also run after a failure, because a skipped job counts as passed.
  test:
    if: always()
    needs: [quick, test-ci]
    runs-on: ubuntu-latest
    timeout-minutes: 5
    steps:
      - run: test '${{ needs.quick.result }} ${{ needs.test-ci.result }}' = 'success success'
