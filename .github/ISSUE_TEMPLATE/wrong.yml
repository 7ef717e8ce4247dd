name: Incorrect behavior
description: Report an incorrect placement, command output, explanation, or exercise.
labels: [behavior]
body:
  - type: textarea
    id: seen
    attributes:
      label: What did you do, and what was the result?
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What does a real cluster do?
      description: Include a log, command output, or a link to the documentation, and the Pacemaker version if you know it.
    validations:
      required: true
  - type: textarea
    id: session
    attributes:
      label: Session
      description: >-
        On the Board, choose "Save, share or open" in the ⋯ menu, and paste the link or drop the session file here. This lets us
        reproduce the problem. If you imported your own configuration, the session contains its names and addresses, but no passwords.
  - type: input
    id: version
    attributes:
      label: hasim version
      placeholder: python -c "import hasim; print(hasim.__version__)"
