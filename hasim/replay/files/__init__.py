"""The forms in which a session is stored or shared."""
