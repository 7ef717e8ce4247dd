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
      # These need `npm ci --prefix frontend`. pre-commit fails if the build changes the committed files.
      - id: frontend-lint
        name: front end (Biome)
        entry: npm --prefix frontend run --silent lint
        language: system
        files: \.(ts|m?js)$
        pass_filenames: false
      - id: frontend-build
        name: front end (types and build)
        entry: npm --prefix frontend run --silent build
        language: system
        files: ^(frontend|hasim/lab/(static|labextensions))/
        pass_filenames: false
      - id: frontend-test
        name: front end (unit tests)
        entry: npm --prefix frontend run --silent test
        language: system
        files: ^frontend/
        pass_filenames: false
      - id: import-linter
        name: import-linter
        entry: lint-imports
        language: system
        files: ^(hasim/.*\.py|pyproject\.toml)$
        pass_filenames: false
      - id: complexity
        name: complexity
        entry: python -m scripts.check_complexity
        language: system
        files: ^hasim/.*\.py$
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
