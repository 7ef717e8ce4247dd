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
        require_serial: true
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
