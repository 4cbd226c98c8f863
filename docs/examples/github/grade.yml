# SPDX-License-Identifier: Apache-2.0
# Grades a student's repository after each push. Copy this file to .github/workflows in the repository of the students.
name: grade
on: [push]
permissions:
  contents: read
jobs:
  grade:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - name: Grade
        env:
          # To grade only the assignment that is due, set the variable ASSIGNMENT of the repository or the organization.
          ASSIGNMENT: ${{ vars.ASSIGNMENT || 'all' }}
        # The report is also shown on the page of the run, as preformatted text.
        run: |
          echo '```' >>"$GITHUB_STEP_SUMMARY"
          result=0
          ./lab grade "$ASSIGNMENT" --junit-xml report.xml >report.txt || result=$?
          tee -a "$GITHUB_STEP_SUMMARY" <report.txt
          echo '```' >>"$GITHUB_STEP_SUMMARY"
          exit "$result"
      - name: Keep the diagrams of failed tests
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: failures
          path: |
            report.xml
            .lab/failures
          include-hidden-files: true
          if-no-files-found: ignore
