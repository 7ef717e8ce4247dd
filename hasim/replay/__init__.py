"""The replay log: inputs, their application to a world, scenarios, and the session file format."""
