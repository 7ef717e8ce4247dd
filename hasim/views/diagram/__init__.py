"""The data that the front end needs to draw the cluster diagram."""
