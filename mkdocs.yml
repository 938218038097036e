# Build the site with `tools/docs.sh build`. tools/docs/hooks.py adds the pages of the repository's root.
site_name: Bookstore
site_dir: build/site
repo_url: !ENV [DOCS_REPO_URL, null]
edit_uri: ""
strict: true
validation:
  omitted_files: warn
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
hooks: [tools/docs/hooks.py]
extra_javascript: [assets/mermaid.js, site.js]
extra_css: [site.css]

theme:
  name: material
  font: false
  palette: {primary: black}
  features: [navigation.tabs, navigation.footer, toc.integrate, content.code.copy, search.highlight]

plugins:
  - search: {separator: '[\s\-,:;()"/]+'}

markdown_extensions:
  - toc: {permalink: true}
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format

# The ADRs have their own index.
not_in_nav: |
  /adr/0*.md

nav:
  - Get started:
      - Overview: index.md
      - getting-started.md
      - STATUS.md
  - Run a shop:
      - catalogue.md
      - selling.md
      - going-live.md
      - fulfilment.md
      - search.md
      - recommendations.md
      - fraud.md
  - Operate:
      - deployment.md
      - Deployment guides:
          - deploy/compose.md
          - deploy/debian.md
          - deploy/kubernetes.md
          - deploy/postgresql.md
          - deploy/sizing.md
      - security.md
      - backups.md
      - operations.md
      - deploy/observability.md
      - Runbook:
          - runbook/README.md
          - runbook/certificate-expiry.md
          - runbook/database-older-than-log.md
          - runbook/diverged-member.md
          - runbook/file-descriptors.md
          - runbook/hanging-process.md
          - runbook/leaked-key.md
          - runbook/log-older-than-database.md
          - runbook/lost-platform-key.md
          - runbook/lost-quorum.md
          - runbook/member-lost-entries.md
          - runbook/member-refused.md
          - runbook/other-schema-files.md
          - runbook/restore-from-backup.md
          - runbook/slow-disk.md
          - runbook/two-leaders.md
          - runbook/wrong-fencing-token.md
  - Reference:
      - api.md
      - integrations.md
      - configuration.md
      - failure-model.md
      - Threat model: threat-model.md
      - performance.md
      - glossary.md
      - changelog.md
      - third-party.md
  - Internals:
      - tour.md
      - architecture.md
      - life-of-a-checkout.md
      - protocol.md
      - Decision records: adr/README.md
      - contributing.md
