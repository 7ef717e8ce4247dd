"""What happened in a session: the user's actions, the cluster's episodes, and the timeline."""
