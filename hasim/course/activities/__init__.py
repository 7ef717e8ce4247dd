"""Tasks and incidents, built from their definitions in a lesson.

`diagnosis` explains an unmet goal of a step or an exercise, with the `clues` in a cluster's findings. For an incident,
`repair_diagnosis` does so in the words of `repair_wording`. It builds on `repair_progress`, which compares the
learner's `site_settings` with those of the `sample_repair`, and finds the `loose_ends` and the `slips`.
"""
