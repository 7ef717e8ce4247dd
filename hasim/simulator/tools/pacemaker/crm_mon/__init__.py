"""The `crm_mon` program, which shows the cluster status as text or XML."""
