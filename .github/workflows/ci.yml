# SPDX-License-Identifier: Apache-2.0
# Static analysis, and the first two levels of tests.
name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        job: [lint, first-level, second-level]
    runs-on: ubuntu-latest
    container:
      image: node:26-trixie
      options: --privileged --init # the sandbox and the test of a full disk create namespaces
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          cache: maven
          java-version: 25
      - uses: stCarolas/setup-maven@v5.1
        with:
          maven-version: 3.10.3
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/run ${{ matrix.job }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.job }}
          path: "**/target/surefire-reports"
