"""Find the harm that an answer does outside its goals.

`survey` observes a cluster, and `rules.find_harm` compares the observations. Harm fails graded work. For a step,
`advice` turns it into a warning. `fault_tests` leaves out what the learner has done only to test an answer.
"""
