"""`crm_simulate`: shows what the cluster would do."""
