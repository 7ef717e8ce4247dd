name: Feature request
description: Suggest a lesson, an exercise, a command, or a resource agent.
labels: [idea]
body:
  - type: textarea
    id: purpose
    attributes:
      label: How would you or your class use it?
      description: A concrete use case helps us design the feature.
    validations:
      required: true
