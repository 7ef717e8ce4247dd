"""Parse `crm configure` statements into XML elements."""
