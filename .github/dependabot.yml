# A student's copy inherits this file. So each kind of dependency has one group, which gives at most one open
# pull request for new versions, four times a year. Delete the file in a copy that should get none.
version: 2
updates:
  - package-ecosystem: maven
    # Dependabot cannot read the root, because it takes a module such as ${site.module} literally.
    # It reads the root's pom.xml as the parent of each lesson.
    directories:
      - /lesson-01-election
      - /lesson-02-replication
      - /lesson-03-membership
      - /lesson-04-snapshots
      - /lesson-04-snapshots/benchmark
      - /lesson-05-cluster
      - /lesson-05-cluster/tools
      - /docs/embedding
      - /docs/services
      - /docs/site
    schedule:
      interval: quarterly
    open-pull-requests-limit: 1
    groups:
      libraries:
        patterns: ['*']
    ignore:
      - dependency-name: 'io.raftlessons:*'

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: quarterly
    open-pull-requests-limit: 1
    groups:
      actions:
        patterns: ['*']

  - package-ecosystem: docker-compose
    directory: /lesson-05-cluster/deploy
    schedule:
      interval: quarterly
    open-pull-requests-limit: 1
    groups:
      images:
        patterns: ['*']
