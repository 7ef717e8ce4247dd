"""Tests for the JupyterHub configurations, including a small class on a real hub."""

import re
import subprocess
import sys
from pathlib import Path
from pkgutil import resolve_name
from typing import Any

import pytest
from traitlets import TraitError
from traitlets.config.loader import Config, PyFileConfigLoader

from tests.support import ROOT

pytestmark = pytest.mark.packaging

CONFIGURATIONS = ROOT / "binder" / "hub"
GUIDE = ROOT / "docs" / "how-to/deploy.md"

NUMBER, TEXT, BOOLEAN = {"type": "number"}, {"type": "string"}, {"type": "boolean"}


def build_schema(**known: Any) -> dict[str, Any]:
    """Return the JSON schema of an object that allows only the given properties."""
    return {"type": "object", "additionalProperties": False, "properties": known}


SIZE = {"type": "string", "pattern": r"^\d+[KMG]i?$"}
FILE = build_schema(mountPath=TEXT, stringData=TEXT) | {"required": ["mountPath", "stringData"]}

CHART_SCHEMA = build_schema(
    singleuser=build_schema(
        image=build_schema(name=TEXT, tag=TEXT) | {"required": ["name", "tag"]},
        defaultUrl=TEXT,
        startTimeout={"type": "integer"},
        memory=build_schema(limit=SIZE, guarantee=SIZE),
        cpu=build_schema(limit=NUMBER, guarantee=NUMBER),
        storage=build_schema(capacity=SIZE),
        extraFiles={"type": "object", "additionalProperties": FILE},
    ),
    cull=build_schema(enabled=BOOLEAN, every={"type": "integer"}, timeout={"type": "integer"}),
    prePuller=build_schema(hook=build_schema(enabled=BOOLEAN), continuous=build_schema(enabled=BOOLEAN)),
    scheduling=build_schema(
        podPriority=build_schema(enabled=BOOLEAN),
        userPlaceholder=build_schema(enabled=BOOLEAN, replicas={"type": "integer"}),
    ),
)
"""The subset of the Zero to JupyterHub 3 and 4 schema (values.schema.yaml) that `values.yaml` uses.

The schema accepts any string as a size, but the hub does not, so values are also checked with `CHART_TRAITS`.
"""

TLJH_SCHEMA = build_schema(
    user_environment=build_schema(default_app={"enum": ["classic", "jupyterlab"]}),
    limits=build_schema(memory=SIZE, cpu=NUMBER),
    services=build_schema(cull=build_schema(enabled=BOOLEAN, every={"type": "integer"}, timeout={"type": "integer"})),
)
"""The subset of the tljh-config properties (The Littlest JupyterHub 1 and 2) that `tljh.yaml` uses."""

CHART_TRAITS = {
    "singleuser.memory.limit": "mem_limit",
    "singleuser.memory.guarantee": "mem_guarantee",
    "singleuser.cpu.limit": "cpu_limit",
    "singleuser.cpu.guarantee": "cpu_guarantee",
    "singleuser.startTimeout": "start_timeout",
    "singleuser.defaultUrl": "default_url",
}
"""Maps each Helm chart value to the spawner trait that it sets."""
TLJH_TRAITS = {"limits.memory": "mem_limit", "limits.cpu": "cpu_limit"}
"""Maps each tljh-config value to the systemd spawner trait that it sets."""

SPAWNER, SYSTEMD_SPAWNER = "jupyterhub.spawner:Spawner", "systemdspawner:SystemdSpawner"
CONFIGURED = {
    "Authenticator": "jupyterhub.auth:DummyAuthenticator",
    "ConfigurableHTTPProxy": "jupyterhub.proxy:ConfigurableHTTPProxy",
    "JupyterHub": "jupyterhub.app:JupyterHub",
    "MappingKernelManager": "jupyter_server.services.kernels.kernelmanager:AsyncMappingKernelManager",
    "ServerApp": "jupyter_server.serverapp:ServerApp",
    "SimpleLocalProcessSpawner": "jupyterhub.spawner:SimpleLocalProcessSpawner",
    "Spawner": SYSTEMD_SPAWNER,
}
"""The class that each configuration section applies to."""


@pytest.fixture(autouse=True)
def require_hub() -> None:
    pytest.importorskip("jupyterhub")
    pytest.importorskip("systemdspawner")


def read(name: str) -> Any:
    return pytest.importorskip("yaml").safe_load((CONFIGURATIONS / name).read_text(encoding="utf-8"))


def parse_mib(text: str) -> float:
    """Convert a size to MiB. Both hubs interpret K, M, and G as powers of 1024."""
    return float(text[:-1]) * {"M": 1, "G": 1024}[text[-1]]


def read_measurement(title: str) -> float:
    """Return the measurement in the last column of a table row in the deployment guide."""
    row = next(line for line in GUIDE.read_text(encoding="utf-8").splitlines() if line.startswith(f"| {title}"))
    found = re.match(r"[\d.]+", row.rsplit("|", 2)[1].strip())
    assert found, row
    return float(found[0])


@pytest.mark.parametrize(("name", "schema"), [("values.yaml", CHART_SCHEMA), ("tljh.yaml", TLJH_SCHEMA)])
def test_yaml_configuration_matches_schema(name: str, schema: dict[str, Any]) -> None:
    pytest.importorskip("jsonschema").validate(read(name), schema)


def validate_trait(class_name: str, name: str, value: Any) -> Any:
    """Validate a value for a configurable trait.

    Raise KeyError if the trait is unknown, or TraitError if the value is invalid.
    """
    kind = resolve_name(class_name)
    return kind.class_traits(config=True)[name]._validate(kind.__new__(kind), value)


def load_config(name: str) -> Config:
    found: Config = PyFileConfigLoader(name, str(CONFIGURATIONS)).load_config()
    return found


@pytest.mark.parametrize("name", ["tljh.py", "jupyterhub_config.py", "jupyter_server_config.py"])
def test_python_configuration_sets_only_valid_traits(
    name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """JupyterHub silently ignores misspelled settings, so check each one."""
    given = {"HASIM_LESSONS": tmp_path, "HASIM_HUB_DIR": tmp_path, "HASIM_HUB_PORTS": "1,2,3"}
    for variable, value in given.items():
        monkeypatch.setenv(variable, str(value))
    monkeypatch.setattr("threading.Timer.start", lambda _: None)
    found = load_config(name)
    assert found
    for section, settings in found.items():
        for key, value in settings.items():
            validate_trait(CONFIGURED[section], key, value)


@pytest.mark.parametrize(
    ("name", "traits", "spawner"),
    [("values.yaml", CHART_TRAITS, SPAWNER), ("tljh.yaml", TLJH_TRAITS, SYSTEMD_SPAWNER)],
)
def test_spawner_accepts_configured_values(name: str, traits: dict[str, str], spawner: str) -> None:
    for path, trait in traits.items():
        value = read(name)
        for key in path.split("."):
            value = value[key]
        validate_trait(spawner, trait, value)


@pytest.mark.parametrize(
    ("name", "value", "error"),
    [("start_timeot", 300, KeyError), ("start_timeout", "300", TraitError), ("mem_limit", "1Gi", TraitError)],
)
def test_trait_validation_rejects_invalid_setting(name: str, value: Any, error: type[Exception]) -> None:
    with pytest.raises(error):
        validate_trait(SYSTEMD_SPAWNER, name, value)


def test_tljh_configuration_overrides_default_url() -> None:
    """The Littlest JupyterHub reads jupyterhub_config.d after it applies the default app from config.yaml."""
    config = Config({"Spawner": {"default_url": "/lab"}})
    config.merge(load_config("tljh.py"))
    assert config.Spawner.default_url == read("values.yaml")["singleuser"]["defaultUrl"]


def test_chart_embeds_current_server_configuration() -> None:
    mounted = read("values.yaml")["singleuser"]["extraFiles"]["hasim"]["stringData"]
    assert mounted == (CONFIGURATIONS / "jupyter_server_config.py").read_text(encoding="utf-8")


@pytest.mark.parametrize("name", ["values.yaml", "tljh.yaml"])
def test_memory_limits_match_measurements(name: str) -> None:
    memory = read(name)["singleuser"]["memory"] if name == "values.yaml" else read(name)["limits"]
    kernel, one = read_measurement("Memory for each additional lesson"), read_measurement("Memory at the end")
    limit = parse_mib(memory.get("limit") or memory["memory"])
    assert one + 4 * kernel <= limit < one + 6 * kernel
    assert one <= parse_mib(memory.get("guarantee", "384M")) < 1.5 * one


def test_server_copies_lessons_without_overwriting(tmp_path: Path) -> None:
    program = (
        "import sys; from traitlets.config import PyFileConfigLoader as Loader; "
        "print(Loader('jupyter_server_config.py', sys.argv[1]).load_config().MappingKernelManager.cull_idle_timeout)"
    )
    lesson = tmp_path / "mine" / "en" / "01-failover.ipynb"
    lesson.parent.mkdir(parents=True)
    lesson.write_text("my own")
    environment = {"HASIM_LESSONS": str(tmp_path / "mine"), "PYTHONPATH": str(ROOT), "HOME": str(tmp_path)}
    command = [sys.executable, "-c", program, str(CONFIGURATIONS)]
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=True)
    assert done.stdout == "1200\n"
    assert lesson.read_text(encoding="utf-8") == "my own"
    assert (tmp_path / "mine" / "ja" / "01-failover.ipynb").exists()


@pytest.mark.exhaustive
def test_two_learners_complete_load_test_on_real_hub(tmp_path: Path) -> None:
    """Run the first part of lesson 1 through the proxy, and check the measurements and the process cleanup."""
    from benchmarks import hub
    from benchmarks.hub_measurements import LoadOptions
    from benchmarks.hub_report import format_report

    if reason := hub.find_missing_requirement():
        pytest.skip(reason)
    options = LoadOptions(learners=2, clicks=1, pace=0.1, full_lesson=False, keep=str(tmp_path))
    report = hub.measure(options)
    assert report.failures == []
    for latencies in (report.single.latencies, report.whole_class.latencies):
        assert {metric: len(found) for metric, found in latencies.items() if metric.endswith("kill")} == {
            "paced kill": len(latencies["login"]),
            "burst kill": len(latencies["login"]),
        }
    assert len(report.whole_class.latencies["login"]) == 2
    for name in report.whole_class.names:
        cost = report.whole_class.usage_after["burst"].learner(name)
        assert 0 < cost.private <= cost.pss <= cost.peak
        assert (tmp_path / "home" / name / "hasim-lessons" / "en" / "01-failover.ipynb").exists()
        assert list((tmp_path / "home" / name / "hasim-lessons" / "en").rglob("*.hasim.jsonl"))
    assert "Failures: 0." in "\n".join(format_report(report, options))
    assert list_processes(tmp_path) == []


def list_processes(home: Path) -> list[str]:
    """Return the command lines of processes whose HOME is inside the given folder."""
    psutil = pytest.importorskip("psutil")
    found = []
    for process in psutil.process_iter():
        try:
            if process.environ().get("HOME", "").startswith(str(home)):
                found.append(" ".join(process.cmdline()))
        except psutil.Error:
            continue
    return found
