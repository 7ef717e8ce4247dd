"""A learner's results and review schedule."""
