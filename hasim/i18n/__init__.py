"""Translation of hasim's own messages. The output of the simulated tools is never translated.

Messages are stored in gettext catalogs, ``locale/<lang>/LC_MESSAGES/hasim.po``. They are identified by a symbolic key
and looked up with `translate`; their English text is in the ``en`` catalog. Lessons keep their texts in their source
files. Anything that is not translated falls back to English.
"""

from hasim.i18n.catalog import LANGUAGES
from hasim.i18n.messages import format_list, get_template, has_message, join_sentences, split_sentences, translate

__all__ = ["LANGUAGES", "format_list", "get_template", "has_message", "join_sentences", "split_sentences", "translate"]
