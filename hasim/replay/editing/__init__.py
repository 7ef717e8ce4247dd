"""Changes to the configuration, made now or in an alternative to the session.

=============== =============================================================
config_editor   The commands for a verb or a setting
alternative     A session that repeats the user's actions with other settings
setting_changes What an alternative can change
enforcement     How its changes stay in force
repetition      How each action is adapted to it
observation     How long both runs continue after the last action
misses          The actions that hit nothing in one of them
divergence      The first decision at which they differ
=============== =============================================================
"""
