"""A layered mapping must behave like a dict that is copied before each change."""

import random

import pytest

from hasim.simulator.linux import layered_mapping
from hasim.simulator.linux.layered_mapping import LayeredMapping

KEYS = list("abcdefghijkl")


@pytest.mark.parametrize("limit", [2, 6, 100])
def test_every_copy_equals_a_dict(limit: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(layered_mapping, "MAX_LAYER_ITEMS", limit)
    rng = random.Random(limit)
    values = [object() for _ in range(2)]
    start = dict.fromkeys(KEYS[:6], values[0])
    versions = [(LayeredMapping(dict(start)), start)]
    for _ in range(300):
        mapping, model = rng.choice(versions[-3:])
        keys = rng.sample(KEYS, rng.randint(1, 2))
        if rng.random() < 0.6:
            items = dict.fromkeys(keys, rng.choice(values))
            versions.append((mapping.with_items(items), model | items))
        else:
            versions.append((mapping.without(keys), {key: model[key] for key in model if key not in keys}))

    for mapping, model in versions:
        assert (list(mapping.items()), len(mapping)) == (list(model.items()), len(model))
        assert [(key in mapping, mapping.get(key)) for key in KEYS] == [(key in model, model.get(key)) for key in KEYS]
        other, other_model = rng.choice(versions)
        changed = {key for key in KEYS if model.get(key) is not other_model.get(key)}
        assert set(mapping.list_changed_keys(other)) == changed
