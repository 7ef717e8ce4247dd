"""Exceptions for invalid configurations and unsupported features."""


class CibError(Exception):
    """Raised for an invalid CIB, with a one-line message that says what to correct."""


class Unsupported(CibError):
    """The input uses a feature that hasim does not simulate.

    hasim raises this error instead of returning a result that could be wrong. Commands exit with status 3.
    """

    def __init__(self, feature: str, element: str = "", id: str = "") -> None:
        if id:
            where = f' (<{element} id="{id}">)'
        elif element:
            where = f" (<{element}>)"
        else:
            where = ""
        super().__init__(f"not simulated by hasim: {feature}{where}")
        self.feature = feature
        self.element = element
        self.id = id
