"""The crm levels, one module each. The `configure` level is in a sibling package."""
