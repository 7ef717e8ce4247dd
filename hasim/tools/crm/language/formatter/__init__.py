"""Writing XML elements as statements of `crm configure`, and a configuration as a graph."""
