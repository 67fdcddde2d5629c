version: 2
updates:
  # The build bundles these packages, so a user's own audit does not see them.
  - package-ecosystem: npm
    directory: /
    schedule:
      interval: weekly
    cooldown:
      default-days: 7
    groups:
      minor-and-patch:
        update-types: [minor, patch]
    ignore:
      # The types must match the oldest Node that package.json admits.
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']
      # src/build/ink-patches.mjs depends on Ink's source.
      - dependency-name: ink
        update-types: ['version-update:semver-major']
  - package-ecosystem: npm
    directories: [/labs/applications, /examples/libraries]
    schedule:
      interval: monthly
    cooldown:
      default-days: 7
    groups:
      examples:
        update-types: [minor, patch]
    ignore:
      # The example compares a version that has a known bug with the version that corrects it.
      - dependency-name: '*liferaft*'
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
