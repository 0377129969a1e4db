# Runs new seeds of every simulation once a week. The log of a failed run ends with the commands that repeat
# its failures.
# It runs only if the repository variable RUN_CHECKS is 'true', so that it uses no minutes in a student's copy.
name: seeds

on:
  schedule:
    - cron: '17 3 * * 1'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  seeds:
    if: vars.RUN_CHECKS == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: .ci/seeds 240
