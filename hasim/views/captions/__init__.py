"""Claims about events and inputs, and the captions and headlines that are made of them."""
