"""Changes to the configuration, made now or in an alternative to the session.

============= =============================================================
config_editor The commands for a verb or a setting
alternative   A session that repeats the user's actions with other settings
observation   How long both runs continue after the last action
divergence    The first decision at which they differ
============= =============================================================
"""
