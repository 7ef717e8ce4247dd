"""The `crm configure` language: parsing statements, applying them to a draft CIB, and formatting objects."""
