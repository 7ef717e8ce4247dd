"""Corosync: its configuration, membership, votes and quorum."""
