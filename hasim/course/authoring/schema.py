"""The JSON Schema of tasks and questions, and the validator that explains a violation to the author.

The schemas of conditions are derived from the signatures of their functions. Only ``hasim build`` needs this module.
"""

from annotationlib import Format
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from difflib import get_close_matches
from functools import cache
from inspect import Parameter, signature
from typing import Any, Final

from jsonschema import Draft202012Validator, ValidationError, validators

from hasim.analysis import failover_trial
from hasim.course.activities.factory import classify_table
from hasim.course.activities.incidents import HINT_STAGES, INCIDENT_PREFIX, KINDS, LEVELS, TOPICS
from hasim.course.errors import TableError, describe_unknown
from hasim.course.goals.conditions import ConditionChecker
from hasim.course.goals.named_conditions import CHECKS, OBSERVATIONS
from hasim.course.lessons.registry import expand_id, get_table, list_ids
from hasim.course.questions.quiz import parse_question
from hasim.course.solutions import list_items
from hasim.course.variants import TOOLS, Table, build_variant, omit_keys
from hasim.data import load_toml
from hasim.i18n import LANGUAGES
from hasim.replay.log import inputs
from hasim.replay.log.verbs import VerbSpec, get_actions
from hasim.simulator.engine import EventRecord
from hasim.simulator.stack.support.settings import SettingScope

Schema = dict[str, Any]
"""A JSON Schema with two more keywords.

``name`` marks a string as the name of a resource or a node, and ``options`` marks the keys of a table as Pacemaker's.
"""


def describe_table(keys: Mapping[str, Schema], *required: str) -> Schema:
    """Return the schema of a table that has no other keys."""
    return {"type": "object", "properties": dict(keys), "additionalProperties": False, "required": list(required)}


def _describe_list(item: Schema) -> Schema:
    return {"type": "array", "items": item}


def _describe_mapping(value: Schema) -> Schema:
    return {"type": "object", "additionalProperties": value}


def _describe_options(scope: SettingScope) -> Schema:
    return _describe_mapping(_EXPECTED) | {"options": scope.value}


def _describe_choice(title: str, choices: Iterable[object]) -> Schema:
    return {"title": title, "enum": list(choices)}


def _if_else(test: Schema, then: Schema, otherwise: Schema) -> Schema:
    """Combine alternatives. Unlike ``anyOf``, this reports only the errors of the one that the author meant."""
    return {"if": test, "then": then, "else": otherwise}


def _if_table(then: Schema, otherwise: Schema) -> Schema:
    """Return a schema that applies `then` to a table, and `otherwise` to any other value."""
    return _if_else({"type": "object"}, then, otherwise)


def _add_keys(table: Schema, keys: Mapping[str, Schema]) -> Schema:
    """Return the schema of a table with further keys allowed."""
    return table | {"properties": {**table["properties"], **keys}}


def _allow_list(item: Schema) -> Schema:
    """Return a schema that accepts one item or a list of them."""
    return _if_else({"type": "array"}, _describe_list(item), item)


def _require_any(*keys: str) -> Schema:
    return {"type": "object", "anyOf": [{"required": [key]} for key in keys]}


def _allow_variants(value: Schema, nested: Schema, keys: Iterable[str] = (*LANGUAGES, *TOOLS)) -> Schema:
    """Return a schema that accepts `value`, or a table with a `nested` value for each language or tool."""
    return _if_table(describe_table(dict.fromkeys(keys, nested)) | {"minProperties": 1}, value)


def _forbid(test: Schema, reason: str) -> Schema:
    """Return a schema that rejects what matches `test`, with `reason` as the message. An empty test matches all."""
    return {"not": test, "description": reason}


STRING: Final[Schema] = {"type": "string"}
BOOLEAN: Final[Schema] = {"type": "boolean"}
TEXT, INPUTS, SOLUTION, SETUP, _HINTS, _CONDITION, _EXPECTED = (
    {"$ref": f"#/$defs/{name}"} for name in ("text", "inputs", "solution", "setup", "hints", "condition", "expected")
)
_NUMBER: Final[Schema] = {"type": "number", "minimum": 0}
_INTEGER: Final[Schema] = {"type": "integer"}
_SCALAR: Final[Schema] = {"type": ["string", "number", "boolean"]}
_STRINGS: Final = _describe_list(STRING)
_PATTERN: Final = STRING | {"format": "regex"}
_RESOURCE, _PRIMITIVE, _NODE = (STRING | {"name": kind} for kind in ("resource", "primitive", "node"))
_NODES: Final = _if_else({"const": "all"}, {}, _allow_list(_NODE))
_COMMAND: Final = _allow_variants(STRING, STRING, TOOLS)
_HEADER_KEYS: Final[dict[str, Schema]] = {
    **dict.fromkeys(("dialect", "os", "start", "timezone", "cib", "configure", "corosync_conf", "system_vg"), STRING),
    **dict.fromkeys(("nodes", "remotes", "domains"), _STRINGS | {"minItems": 1}),
    **{key: {"type": ["string", "array", "object"]} for key in ("addresses", "interface", "power_switch", "sbd")},
    "links": {"enum": [1, 2]},
}
_BY_ANNOTATION: Final[dict[str, Schema]] = {
    "str": STRING,
    "bool": BOOLEAN,
    "float": _NUMBER,
    "Nodes": _NODES,
    "Any": _EXPECTED,
    "Table": _describe_mapping(_EXPECTED),
    "list[Table]": _describe_list(_CONDITION) | {"minItems": 1},
    "str | list[str]": _allow_list(STRING),
    **dict.fromkeys(("list[str]", "Iterable[str]", "Sequence[str]"), _STRINGS),
}
_BY_PARAMETER: Final[dict[str, Schema]] = {
    **dict.fromkeys(("resource", "id", "same_node_as", "apart_from", "primary", "first", "then"), _RESOURCE),
    **dict.fromkeys(("resources", "members", "kill"), _describe_list(_RESOURCE) | {"minItems": 1}),
    **dict.fromkeys(("promoted", "before"), _PRIMITIVE),
    **dict.fromkeys(("pattern", "command", "output"), _PATTERN),
    "match": _allow_list(_PATTERN),
    **dict.fromkeys(("node", "off"), _NODE),
    "state": _allow_list(
        _describe_choice("state", ("online", "offline", "standby", "maintenance", "unclean", "pending"))
    ),
    "role": _describe_choice("role", ("Started", "Promoted", "Unpromoted", "Master", "Slave")),
    "type": _describe_choice("constraint type", ("location", "colocation", "order", "ticket")),
    "faults": _describe_list(
        _describe_choice("fault", ("kill", *failover_trial.NODE_FAULTS, *failover_trial.EVICTING_FAULTS))
    ),
}
_TYPE_NAMES: Final = {
    "string": "a string in quotes",
    "object": "a table",
    "array": "a list in square brackets",
    "boolean": "true or false",
    "integer": "an integer",
    "number": "a number",
}


def _describe_fault() -> Schema:
    """Return the schema of a fault. Its kind decides which targets are required."""
    faults = {
        inputs.NODE_FAULTS: ["node"],
        inputs.PATH_FAULTS: ["between"],
        inputs.REACH_FAULTS: ["node", "host"],
        inputs.HOST_FAULTS: ["host"],
        inputs.DISK_FAULTS: ["node", "disk"],
        inputs.RESOURCE_FAULTS: ["node", "resource"],
    }
    targets = {"node": _NODE, "between": _describe_list(_NODE), "host": STRING, "disk": STRING, "link": _INTEGER}
    targets |= {"resource": _PRIMITIVE, "keep_bmc": BOOLEAN}
    required_targets = [
        {"if": {"properties": {"fault": {"enum": list(kinds)}}}, "then": {"required": keys}}
        for kinds, keys in faults.items()
    ]
    fault_choice = _describe_choice("fault", (kind for group in faults for kind in group))
    # "kill" is not a kind of fault but an input of its own, so it gets a message that says how to write it.
    fault = _if_else({"const": "kill"}, _forbid({}, 'to kill a resource, write { kill = "RESOURCE" }'), fault_choice)
    return describe_table({"fault": fault, **targets}) | {"allOf": required_targets}


def _describe_input(command: Schema, **extras: Schema) -> Schema:
    """Return the schema of a command line or an input table. Each kind of table also allows the keys in `extras`.

    A table is identified by one of its keys, as in ``{ wait = 5 }``. `command` is the schema of the key ``run``.
    """
    actions = {name: _describe_action(verb) for name, verb in reversed(list(get_actions().items()))}
    actions |= {
        "settle": describe_table({"settle": {"const": True}}),
        "wait": describe_table({"wait": _NUMBER}),
        "fault": _describe_fault(),
        "write": describe_table({"at": _NODES, "write": STRING, "text": STRING}, "text"),
        "run": describe_table({"at": _NODES, "run": command, "typed": {"type": "array"}}),
    }
    # Build an if/else chain from the inside out. It ends with the error for a table that names no action.
    known_keys = [key for action in actions.values() for key in action["properties"]]
    schema = describe_table({key: {} for key in (*known_keys, *TOOLS)})
    schema |= _forbid({}, f"an input needs one of the keys {', '.join(reversed(actions))}")
    for key, action in actions.items():
        schema = _if_else({"required": [key]}, _add_keys(action, extras), schema)
    return _if_table(schema, STRING)


def _describe_action(verb: VerbSpec) -> Schema:
    """Return the schema of an input such as ``{ move = "web", node = "node2" }``."""
    types = {"node": _NODE, "resource": _RESOURCE, "force": BOOLEAN, "on": BOOLEAN}
    arguments = {name: types.get(name, STRING) for name in verb.arguments}
    return describe_table({verb.name: types[verb.target], **arguments}, *verb.required)


def _list_parameters(function: Callable[..., object]) -> list[Parameter]:
    parameters = signature(function, annotation_format=Format.STRING).parameters
    return [each for each in parameters.values() if each.name not in ("self", "session", "lang")]


def _describe_arguments(function: Callable[..., object], **overrides: Schema) -> Schema:
    """Return the schema of a table with the arguments of a function.

    A parameter's schema comes from `overrides`, or else from its name, or else from its type annotation (a string).
    """
    parameters = _list_parameters(function)
    keys = {}
    for parameter in parameters:
        annotation = parameter.annotation
        keys[parameter.name] = _BY_PARAMETER.get(parameter.name) or _BY_ANNOTATION[annotation.removesuffix(" | None")]
    required = [parameter.name for parameter in parameters if parameter.default is parameter.empty]
    return describe_table(keys | overrides, *required)


def _describe_method(method: Callable[..., object], **overrides: Schema) -> Schema:
    """Return the schema of a condition's value, which is a table of arguments or only the first argument.

    For `check_runs`, an author can write either ``runs = { resource = "web", on = "node1" }`` or ``runs = "web"``.
    """
    first = _list_parameters(method)[0]
    table = _describe_arguments(method, **overrides)
    value: Schema = table["properties"][first.name]
    if first.kind is Parameter.VAR_KEYWORD:  # With **kwargs, the table can have any keys.
        return _describe_mapping(value)
    if first.kind is Parameter.POSITIONAL_ONLY:
        return value
    if len(table["required"]) > 1:  # The first argument alone is not enough.
        return table
    return _if_table(table, value)


def _describe_tagged(tag: str, title: str, tables: Mapping[str, Schema]) -> Schema:
    """Return the schema of a table whose key `tag` selects one of `tables`. Without arguments, the name is enough.

    With the tag "name", it accepts both ``{ name = "unchanged", resource = "web" }`` and ``"one-cluster"``. `title` is
    what an error message calls the name.
    """
    choice = _describe_choice(title, tables)
    cases = []
    for name, table in tables.items():
        has_name = {"required": [tag], "properties": {tag: {"const": name}}}
        cases.append({"if": has_name, "then": _add_keys(table, {tag: {}})})
    needs_arguments = {"enum": [name for name, table in tables.items() if table["required"]]}
    name_only = choice | _forbid(needs_arguments, f"expected a table with the {tag} and the arguments")
    return _if_table({"required": [tag], "properties": {tag: choice}, "allOf": cases}, name_only)


def _iter_events(base: type[EventRecord] = EventRecord) -> Iterator[tuple[str, Schema]]:
    """Yield the kind and the schema of each event class that derives from `base`."""
    for record in base.__subclasses__():
        if hasattr(record, "kind"):
            names = {"resource": _RESOURCE, "node": _NODE, "target": _NODE}
            yield record.kind, describe_table({key: names.get(key, _SCALAR) for key in record.__dataclass_fields__})
        yield from _iter_events(record)


def _list_conditions() -> list[str]:
    return [name.removeprefix("check_") for name in vars(ConditionChecker) if name.startswith("check_")]


def _describe_conditions(others: Mapping[str, Schema], *required: str, **tests: Schema) -> Schema:
    """Return the schema of a table with other keys and at least one condition or one of the keys in `tests`."""
    conditions = {name: {"$ref": f"#/$defs/check_{name}"} for name in _list_conditions()}
    is_empty = {"type": "object", "propertyNames": {"enum": list(others)}}
    schema = describe_table({**others, **tests, **conditions}, *required) | {"title": "condition"}
    return schema | _forbid(is_empty, 'a condition is missing, such as runs = "web"')


@cache
def _build_definitions() -> dict[str, Schema]:
    """Build the ``$defs`` section: the schemas that are referred to by name, so that they can be recursive."""
    scenario = _describe_choice("scenario", ("tutorial", "two-servers", "bare", "own"))
    setup = {"scenario": scenario, "inputs": INPUTS, "import": STRING, "alternatives": _describe_list(SETUP)}
    by_tool = _require_any(*TOOLS)  # Matches a table such as { crm = "...", pcs = "..." }.
    limit = {"type": ["string", "number"]}
    tool_error = _forbid({}, "these commands define the cluster of every edition, so give only one version")
    places = _if_else({"enum": ["anywhere", "nowhere"]}, {}, _NODES)
    from_signatures = {}
    for name in _list_conditions():
        method = getattr(ConditionChecker, f"check_{name}")
        from_signatures[f"check_{name}"] = _describe_method(method)
    return {
        **from_signatures,  # The entries below override some of these.
        "check_runs": _describe_method(ConditionChecker.check_runs, on=places),
        "check_resource": _describe_method(
            ConditionChecker.check_resource,
            meta=_describe_options(SettingScope.RESOURCE),
            operations=_describe_mapping(_describe_options(SettingScope.OPERATION)),
        ),
        "check_property": _describe_options(SettingScope.CLUSTER),
        "check_resource_defaults": _describe_options(SettingScope.RESOURCE),
        "check_operation_defaults": _describe_options(SettingScope.OPERATION),
        "check_not": _CONDITION,
        "check_after": _describe_conditions({"inputs": INPUTS, "settle": BOOLEAN}, "inputs"),
        "check_cli_constraint": _describe_choice("kind", ("any", "ban", "prefer")),
        "check_failover": _describe_arguments(failover_trial.FailoverTrial),
        "check_event": _describe_tagged("kind", "event", dict(_iter_events())),
        "check_check": _describe_tagged(
            "name", "check", {name: _describe_arguments(check) for name, check in {**CHECKS, **OBSERVATIONS}.items()}
        ),
        "condition": _describe_conditions({}),
        "expected": _allow_list(_if_table(describe_table({"min": limit, "max": limit}), _SCALAR)),
        "text": _allow_variants(STRING, TEXT),
        "hints": _allow_list(_allow_variants(STRING, _HINTS)),
        "inputs": _allow_list(_if_else(by_tool, tool_error, _describe_input(STRING))),
        "solution": _allow_list(_if_else(by_tool, _allow_variants({}, SOLUTION, TOOLS), _describe_input(_COMMAND))),
        "setup": _if_table(describe_table(setup | _HEADER_KEYS), scenario),
    }


def _describe_values() -> Schema:
    """Return the schema of ``values``, in which each entry is a constant, a list of options, or a table."""
    options = _describe_list(_if_table(_describe_mapping(_SCALAR), _SCALAR)) | {"minItems": 1}
    table = describe_table({"min": _INTEGER, "max": _INTEGER, "from": options, "names": _STRINGS, "draw": STRING})
    table |= _if_else({"required": ["from"]}, {}, {"required": ["min", "max"]})
    return _describe_mapping(_if_table(table, _if_else({"type": "array"}, options, _SCALAR)))


def _describe_forms(activity: Table) -> dict[str, Schema]:
    """Return the schema of each form that an activity can have, after its placeholders have been filled in."""
    # The schemas and the groups of keys from which the forms are composed.
    goal_texts = {"text": TEXT, "hint": TEXT, "hint_if": _CONDITION, "trial_names": _describe_list(TEXT)}
    goal_texts |= {"is_opaque": BOOLEAN, "prefer_hint": BOOLEAN}
    goal_count = len(list_items(activity.get("goals")))
    goal_number = _describe_choice("goal number", range(1, goal_count + 1))
    numbers = _describe_list(goal_number)
    goal_texts["needs"] = _allow_list(goal_number)
    goals = _allow_list(_describe_conditions(goal_texts)) | {"minItems": 1}
    mistake = _describe_conditions(
        {"hint": TEXT, "example": SOLUTION}, "hint", met=numbers, unmet=numbers, problem=_allow_list(STRING)
    )
    answers = _describe_mapping(SOLUTION)
    task = {"text": TEXT, "solution": SOLUTION, "alternatives": answers, "wrong": answers}
    task["repairs"] = _describe_mapping(SOLUTION)
    task["forbids"] = _describe_mapping(STRING)
    cautions = _allow_list(_describe_conditions({"text": TEXT, "is_opaque": BOOLEAN}, "text"))
    points: Schema = _INTEGER | {"minimum": 0}
    graded: dict[str, Schema] = {"title": TEXT, "text": TEXT, "points": points, "values": _describe_values()}
    own_cluster = {"setup": SETUP, "node": _NODE, "exam": BOOLEAN}
    removes = _describe_list(_PRIMITIVE)
    lesson = _INTEGER | {"minimum": 1}

    # The keys that are specific to each form.
    optional_condition = _if_else({"maxProperties": 0}, {}, _CONDITION)
    goal_hints = {"hints": _HINTS, "skip_hint_if": _describe_list({"type": "object"} | optional_condition)}
    step: dict[str, Schema] = {**goal_hints, "node": _NODE, "terminal": BOOLEAN}
    step["goals"] = _allow_list(_describe_conditions(goal_texts | goal_hints)) | {"minItems": 1}
    step["cautions"] = cautions
    exercise = {
        "goals": goals,
        "cautions": cautions,
        "live": BOOLEAN,
        "removes": removes,
        "misconceptions": _describe_mapping(mistake),
    }
    incident = {
        "base": {},
        "setup": describe_table(_HEADER_KEYS),
        "history": INPUTS,
        "trigger": INPUTS,
        "symptom": _CONDITION,
        "question": TEXT,
        "answer": _describe_arguments(ConditionChecker.check_answer),
        "repaired": _CONDITION,
        "failover": {"$ref": "#/$defs/check_failover"},
        "before_failover": INPUTS,
        "removes": removes,
        "evidence": _allow_list(describe_table({"at": _NODE, "run": _COMMAND, "match": _PATTERN}, "run", "match")),
        "hints": describe_table(dict.fromkeys(HINT_STAGES, TEXT)),
        "level": _describe_choice("level", LEVELS),
        "topic": _describe_choice("topic", TOPICS),
        "kind": _describe_choice("kind", KINDS),
        "lesson": lesson,
        "causes": _STRINGS,
    }
    quiz = {
        "ask": STRING,
        "inputs": INPUTS,
        "choices": _STRINGS,
        "explanation": TEXT,
        "labels": _describe_mapping(TEXT),
        "misconceptions": _describe_mapping(describe_table({"answer": STRING, "hint": TEXT}, "answer", "hint")),
        "lesson": lesson,
    }
    incidents = [name.removeprefix(INCIDENT_PREFIX) for name in list_ids("incident")]
    candidates = _describe_list(_describe_choice("incident", incidents)) | {"minItems": 1}
    # The strings after the keys of a form name those that it requires.
    return {
        "step": describe_table(task | step, "text", "goals", "solution"),
        "exercise": describe_table(task | graded | own_cluster | exercise, "title", "text", "goals", "solution"),
        "incident": describe_table(task | graded | incident, "title", "text", "solution"),
        "quiz": describe_table(graded | own_cluster | quiz, "title", "text", "ask", "inputs"),
        "one_of": describe_table({"title": TEXT, "points": points, "exam": BOOLEAN, "one_of": candidates}, "title"),
    }


def describe_lesson() -> Schema:
    """Return the schema of a lesson's settings. With ``setup.exercise``, its cluster is graded as that task."""
    setup = _build_definitions()["setup"]
    nonempty_set = {"minItems": 1, "uniqueItems": True}
    keys: dict[str, Schema] = {
        "languages": _describe_list(_describe_choice("language", LANGUAGES)) | nonempty_set,
        "tools": _describe_list(_describe_choice("tool", TOOLS)) | nonempty_set,
        "topics": _describe_list(STRING | {"pattern": "^[A-Za-z0-9_-]+$"}) | nonempty_set,
        # "then" is the branch for a setup that is a table, as opposed to the name of a scenario.
        "setup": setup | {"then": describe_table(setup["then"]["properties"] | {"exercise": STRING})},
        "clusters": {"type": "object", "additionalProperties": SETUP},
        "pause_seconds": _NUMBER,
        "renamed": _describe_mapping(STRING),
        "withdrawn": _allow_list(STRING),
        "is_core": BOOLEAN,
        **dict.fromkeys(("minutes", "prerequisite"), _INTEGER),
    }
    return describe_table(keys)


def describe_demo() -> Schema:
    """Return the schema of a demo. Keys such as ``running``, ``states``, and ``expect`` state what its text claims."""
    script = _allow_list(_describe_input(STRING, prints=_PATTERN, fails=BOOLEAN))
    results = {"running": _describe_mapping(_STRINGS), "states": _describe_mapping(STRING), "expect": _CONDITION}
    texts = {"note": TEXT, "answer": TEXT}
    scene = describe_table({**texts, "hide": BOOLEAN, "inputs": script, "settle": BOOLEAN, **results}, "note")
    keys = {"setup": SETUP, "inputs": script, "scenes": _describe_list(scene) | {"minItems": 1}}
    return describe_table(keys, "scenes")


_FORM_NAMES: Final = {
    "step": "a step (a task without 'setup' or 'trigger')",
    "exercise": "an exercise (a task with 'setup')",
    "incident": "an incident (a task with 'trigger')",
    "quiz": "a question",
    "one_of": "a task with 'one_of'",
}


def validate_table(table: Any, schema: Schema, names: Mapping[str, Collection[str]] | None = None) -> None:
    """Raise TableError unless a table fits a schema. `names` lists the valid names of each kind that is checked."""

    def check_name(_validator: object, kind: str, value: object, _schema: object) -> Iterator[ValidationError]:
        if names and kind in names and value not in names[kind]:
            yield ValidationError(describe_unknown(kind, value, sorted(names[kind])))

    def check_options(_validator: object, kind: str, value: Any, _schema: object) -> Iterator[ValidationError]:
        # Pacemaker accepts any name, so only one that resembles a known name counts as a mistake.
        if not names or kind not in names or not isinstance(value, dict):
            return
        for key in value:
            if key not in names[kind] and get_close_matches(key.lower(), names[kind]):
                yield ValidationError(describe_unknown(kind, key, sorted(names[kind])), path=[key])

    # jsonschema calls these functions for our own keywords. For {"name": "node"} in a schema, `kind` is "node".
    validator_class = validators.extend(Draft202012Validator, {"name": check_name, "options": check_options})
    validator = validator_class(
        schema | {"$defs": _build_definitions()}, format_checker=Draft202012Validator.FORMAT_CHECKER
    )
    # A misspelled key is also a missing key, but only the former error can suggest the correction.
    errors = sorted(validator.iter_errors(table), key=lambda error: error.validator != "additionalProperties")
    if errors:
        raise _explain_error(errors[0], schema.get("properties", ()))


def _explain_error(error: Any, top_keys: Iterable[str]) -> TableError:
    """Reword an error of the validator for the author. `top_keys` are those of the outermost table."""
    path = tuple(error.absolute_path)
    schema = error.schema
    value = error.instance
    reason = error.message
    match error.validator:
        case "additionalProperties":
            key = next(key for key in value if key not in schema["properties"])
            path = (*path, key)
            reason = describe_unknown(schema.get("title", "key"), key, schema["properties"])
            # In TOML, a top-level key that is written below a [header] ends up in that table.
            is_nested = len(path) > 1
            # A misplaced 'setup' or 'trigger' makes the task look like a step, whose `top_keys` lack them. A nested
            # 'node' is more often a wrong guess at an argument.
            top_only_keys = {*top_keys, "setup", "trigger"} - {"node"}
            if is_nested and key in top_only_keys:
                reason = f"{key!r} does not belong here; put it above the first line in square brackets"
        case "required":
            missing = next(key for key in error.validator_value if key not in value)
            reason = f"missing key {missing!r}"
        case "enum":
            reason = describe_unknown(schema.get("title", "value"), value, error.validator_value)
        case "type":
            expected = " or ".join(_TYPE_NAMES[name] for name in list_items(error.validator_value))
            keys = f"; its keys are: {', '.join(schema['properties'])}" if "properties" in schema else ""
            reason = f"expected {expected}, not {value!r}{keys}"
        case "not":
            reason = schema["description"]
        case "format":
            reason = f"invalid regular expression: {error.cause}"
    return TableError(path, reason)


def validate_names(variant: Table, names: Mapping[str, Collection[str]]) -> None:
    """Raise TableError if an activity has a name, such as that of a "node" or a "resource", that is not in `names`."""
    forms = _describe_forms(variant)
    validate_table(variant, forms[classify_table(variant)], names)


def _include_base(table: Table) -> dict[str, Any]:
    """Return an incident's table with its healthy cluster and the shared values, so that it needs no other file."""
    shared = load_toml("incident_bases")
    base = shared["bases"][table.get("base", "web")]
    # A base overrides the one that it extends. Likewise, the more specific values take precedence.
    parent = shared["bases"].get(base.get("extends"), {})
    base = parent | base
    values = shared["values"] | base.pop("values", {}) | table.get("values", {})
    if "answer" in table:
        values |= shared["question_values"]
    return {"kind": KINDS[0], **table, "base": base, "values": values}


def _validate_keys(table: Table, form: str, forms: Mapping[str, Schema]) -> None:
    """Raise TableError if an activity has a key that is unknown, or that belongs to another form."""
    # The form depends on the keys, so look for misspelled ones first.
    keys: dict[str, Schema] = {key: {} for schema in forms.values() for key in schema["properties"]}
    keys |= {"values": _describe_values(), "base": _describe_choice("base", load_toml("incident_bases")["bases"])}
    validate_table(table, describe_table(keys))
    for key in table:
        if key not in forms[form]["properties"]:
            owners = [_FORM_NAMES[other] for other, schema in forms.items() if key in schema["properties"]]
            raise TableError((key,), f"this is {_FORM_NAMES[form]}, but {key!r} belongs to {' or '.join(owners)}")


def _validate_needs(goals: Any) -> None:
    """Raise TableError if a goal needs itself or a later one."""
    for index, goal in enumerate(list_items(goals)):
        if any(number > index for number in list_items(goal.get("needs", []))):
            path = ("goals", index, "needs") if isinstance(goals, list) else ("goals", "needs")
            raise TableError(path, "a goal can need only the goals above it")


def compile_activity(name: str, table: Table, kind: str = "task") -> dict[str, Any]:
    """Validate the table of a "task" or a "question", and return it with everything that it refers to.

    >>> compile_activity("week3/up", {"text": "Start it.", "goals": {"rnus": "web"}, "solution": "true"})
    Traceback (most recent call last):
    hasim.course.errors.TableError: goals.rnus: unknown condition 'rnus'; did you mean 'runs'?
    """
    forms = _describe_forms(table)
    if kind == "question":
        form = "quiz"
    elif "one_of" in table:
        form = "one_of"
    else:  # In a task, 'ask' is a misplaced key and must not select the form.
        form = classify_table(omit_keys(table, "ask"))
    _validate_keys(table, form, forms)
    compiled = _include_base(table) if form == "incident" else dict(table)
    variant = build_variant(name, compiled, seed=0)
    validate_table(variant, forms[form])
    _validate_needs(variant.get("goals", []))
    if variant.get("kind") == "post-mortem" or variant.keys() & {"question", "answer"}:
        validate_table(variant, {"required": ["question", "answer"]})
    if form == "quiz":
        parse_question(variant["ask"])  # Raises TableError if it is invalid.
    if form == "one_of":
        compiled["one_of"] = {each: get_table(expand_id(each)) for each in table["one_of"]}
    return compiled
