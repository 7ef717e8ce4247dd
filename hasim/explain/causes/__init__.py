"""Candidate causes of a resource's state, one module per kind. `hasim.explain.causes.counterfactual` verifies them."""
