# Builds the course as a web site, checks that the site and a JVM give the same verdicts, and publishes
# the site with GitHub Pages. It runs only if the repository variable PUBLISH_SITE is 'true', so that it
# does not fail in a student's copy. docs/teach/instructor.md says how to turn it on.
name: site

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

# A later run waits, so that an older site never replaces a newer one.
concurrency:
  group: site
  cancel-in-progress: false

jobs:
  build:
    if: vars.PUBLISH_SITE == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - name: Build the site
        run: ./mvnw -B -q -Psite test
      - name: Compare the site with the JVM, in all lessons
        run: ./mvnw -B -q -Psite -Dtest.classes='**/site/**/*Test.java' test
      - uses: actions/upload-pages-artifact@v5
        with:
          path: lesson-05-cluster/target/course

  publish:
    needs: build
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
