# SPDX-License-Identifier: Apache-2.0
# The third level of tests and a part of the generated mutants, once a week.
name: release

on:
  schedule:
    - cron: "17 2 * * 0"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    timeout-minutes: 300
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4]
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
      - uses: mamba-org/setup-micromamba@v3
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: .ci/install
      - run: .ci/release --part ${{ matrix.part }}/4
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.part }}
          path: |
            .lab/release/*.log
            **/target/surefire-reports
          include-hidden-files: true

  generated:
    timeout-minutes: 300
    runs-on: ubuntu-latest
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
      - name: Check this week's part, so that all are checked in eight weeks
        run: |
          week=$(($(date +%s) / (7 * 24 * 3600)))
          ./lab mutants --generated --part "$((week % 8 + 1))/8"
