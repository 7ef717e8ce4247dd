"""Generators of the pages that are derived from the code. Run them with ``python -m docs.generators.NAME``."""
