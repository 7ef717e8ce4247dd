name: Installation or startup problem
description: Report a problem with the installation, the website, JupyterHub, or a lesson that you cannot finish.
labels: [start]
body:
  - type: textarea
    id: happened
    attributes:
      label: What did you want to do, and what happened instead?
      description: Include the last lines of any error message.
    validations:
      required: true
  - type: dropdown
    id: way
    attributes:
      label: How did you open hasim?
      options:
        - On the website
        - On Binder
        - On JupyterHub
        - With hasim lab on my computer
        - In a container
    validations:
      required: true
  - type: input
    id: system
    attributes:
      label: Browser, operating system, and Python version
