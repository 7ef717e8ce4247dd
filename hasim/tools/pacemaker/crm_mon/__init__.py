"""`crm_mon`: shows the state of the cluster as text, HTML or XML."""
