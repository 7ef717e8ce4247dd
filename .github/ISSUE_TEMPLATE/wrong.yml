name: hasim does something else than a real cluster
description: A placement, a command's output, an explanation or an exercise is wrong.
labels: [behaviour]
body:
  - type: textarea
    id: seen
    attributes:
      label: What did you do, and what did hasim say?
    validations:
      required: true
  - type: textarea
    id: expected
    attributes:
      label: What does a real cluster do?
      description: How do you know? A log, a screen, a page of the documentation. With the version of Pacemaker, if you know it.
    validations:
      required: true
  - type: textarea
    id: session
    attributes:
      label: The session
      description: >-
        On the Board, choose "Save, share or open" in the ⋯ menu, and paste the link or drop the session file here. With it, everybody sees
        exactly what you saw. A session of your own configuration has its names and addresses in it, but no passwords.
  - type: input
    id: version
    attributes:
      label: Version of hasim
      placeholder: python -c "import hasim; print(hasim.__version__)"
