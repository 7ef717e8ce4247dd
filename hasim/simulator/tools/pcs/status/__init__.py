"""`pcs status`: the state of the cluster."""
