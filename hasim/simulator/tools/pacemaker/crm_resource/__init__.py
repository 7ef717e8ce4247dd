"""`crm_resource`: shows and changes resources, one module per group of commands."""
