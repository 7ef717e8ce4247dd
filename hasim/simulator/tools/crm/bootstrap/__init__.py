"""The cluster bootstrap of crmsh: ``crm cluster init``, ``join`` and ``remove``."""
