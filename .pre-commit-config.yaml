# The Python tools come from the active environment (the "dev" extra), so tests/constraints.txt is their only pin.
repos:
  - repo: local
    hooks:
      - id: ruff-check
        name: ruff check
        entry: ruff check --fix --force-exclude
        language: system
        types: [python]
        require_serial: true
      - id: ruff-format
        name: ruff format
        entry: ruff format --force-exclude
        language: system
        types_or: [python, markdown]
        require_serial: true
      - id: biome
        name: biome
        entry: npx --yes @biomejs/biome@2.6.11 lint --error-on-warnings
        language: system
        files: \.m?js$
        exclude: \.bundle\.js$
        require_serial: true
      - id: esbuild
        name: esbuild
        entry: npm run --silent build # pre-commit fails if this changes the committed bundle
        language: system
        files: ^(hasim/views/static/.*\.js|package\.json)$
        pass_filenames: false
      - id: import-linter
        name: import-linter
        entry: lint-imports
        language: system
        files: ^(hasim/.*\.py|pyproject\.toml)$
        pass_filenames: false
      - id: mypy
        name: mypy
        entry: mypy
        language: system
        files: ^(hasim/.*\.py|pyproject\.toml)$
        pass_filenames: false
      - id: github-workflows
        name: GitHub workflows
        entry: check-jsonschema --builtin-schema vendor.github-workflows
        language: system
        files: ^\.github/workflows/
      - id: github-issue-forms
        name: GitHub issue forms
        entry: check-jsonschema --builtin-schema vendor.github-issue-forms
        language: system
        files: ^\.github/ISSUE_TEMPLATE/(?!config\.yml)
      - id: github-issue-config
        name: GitHub issue configuration
        entry: check-jsonschema --builtin-schema vendor.github-issue-config
        language: system
        files: ^\.github/ISSUE_TEMPLATE/config\.yml$
      - id: citation
        name: CITATION.cff
        entry: check-jsonschema --builtin-schema vendor.citation-file-format
        language: system
        files: ^CITATION\.cff$
