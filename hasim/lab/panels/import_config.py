"""The panel that imports a configuration and opens it on the Board."""

from hasim.i18n import translate
from hasim.importers import ImportedConfig
from hasim.lab.model.controller import BoardController
from hasim.lab.widgets.config_upload import ConfigUpload


class ImportConfigPanel:
    """The box to paste a configuration into."""

    def __init__(self, controller: BoardController, lang: str) -> None:
        self._controller, self._lang = controller, lang
        self.box = ConfigUpload(lang, self._open)
        self.widget = self.box.widget
        if controller.imported_config is not None:
            self.box.show_notes(controller.imported_config)

    def refresh(self) -> None:
        """Do nothing: the findings do not depend on the state of the session."""

    def _open(self, config: ImportedConfig) -> None:
        controller = self._controller
        controller.open(
            config.create_session(self._lang), imported_config=config, note=translate("own.opened", self._lang)
        )
        controller.panel = "own"
