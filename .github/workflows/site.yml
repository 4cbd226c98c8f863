# SPDX-License-Identifier: Apache-2.0
# Builds and tests the site of the manual, with and without the reference, and publishes that of the main branch.
# Only a public repository publishes the reference, because the site of a private one can be public.
# In the settings of the repository, choose "GitHub Actions" as the source of Pages.
name: site

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: site-${{ github.ref }}

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    strategy:
      matrix:
        reference: [true, false]
    permissions:
      contents: read
      pages: read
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
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - id: pages
        if: github.event_name != 'pull_request'
        uses: actions/configure-pages@v6
      - name: Build and test
        run: npm --prefix docs/site run verify
        env:
          SITE_BASE: ${{ steps.pages.outputs.base_path }}
          SITE_SOURCE_URL: >-
            ${{ !matrix.reference && format('{0}/{1}/blob/{2}', github.server_url, github.repository, github.sha) || '' }}
      - if: matrix.reference == (github.event.repository.visibility == 'public')
        uses: actions/upload-pages-artifact@v5
        with:
          path: docs/site/target/site

  publish:
    if: github.event_name != 'pull_request' && github.ref == 'refs/heads/main'
    needs: build
    runs-on: ubuntu-latest
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v5
