"""The cluster features that hasim simulates, and the errors and notices for those that it does not."""
