"""Advice for a running simulation: repairs for a present problem, and preventions that keep it from recurring.

Each piece of advice takes the same steps, and the name of a module says which one it is:

1. ``propose_*`` turns the causes of an explanation into candidates.
2. ``try_*`` runs a candidate on a copy of the cluster, and drops it unless it helps and does no harm.
3. ``rank_*`` sorts what is left. Of the preventions, only the first that passes is offered.

`repairs` and `preventions` are the entry points, which run these steps. The changes that advice consists of, and the
gate that decides what is harm, are in `hasim.explain.remedies`.
"""
