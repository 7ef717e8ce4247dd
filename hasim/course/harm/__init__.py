"""Find the harm that an answer does outside its goals."""
