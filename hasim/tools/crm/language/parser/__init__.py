"""Parsing statements of `crm configure` into XML elements."""
