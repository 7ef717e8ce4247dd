"""Format XML elements as `crm configure` statements."""
