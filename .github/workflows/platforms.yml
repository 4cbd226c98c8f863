# SPDX-License-Identifier: Apache-2.0
# A short check on other systems and processors. Their trace hashes must equal those of Linux on x86.
name: platforms

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  linux:
    timeout-minutes: 20
    runs-on: ubuntu-latest
    outputs:
      hashes: ${{ steps.check.outputs.hashes }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5.1
        with:
          maven-version: 3.10.3
      - id: check
        run: |
          .ci/platform
          echo "hashes=$(cat .lab/platform/hashes)" >>"$GITHUB_OUTPUT"

  other:
    needs: linux
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        system: [windows-latest, macos-latest, ubuntu-24.04-arm]
    runs-on: ${{ matrix.system }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: stCarolas/setup-maven@v5.1
        with:
          maven-version: 3.10.3
      - run: .ci/platform "$HASHES"
        env:
          HASHES: ${{ needs.linux.outputs.hashes }}
