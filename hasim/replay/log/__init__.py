"""The inputs of a session, and the steps that result from applying them."""
