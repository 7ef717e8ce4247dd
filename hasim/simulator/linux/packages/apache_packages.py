"""The Apache packages of Debian and SUSE, whose files differ from those of Enterprise Linux."""

import re

from hasim.data import read_rootfs
from hasim.simulator.linux.os_profile import OsProfile
from hasim.simulator.linux.packages import config_files
from hasim.simulator.linux.packages.manager import Package
from hasim.simulator.linux.services.unitfile import VENDOR

ROOT = "/etc/apache2"
_MODULES = re.findall(r"(\w+)_module ", read_rootfs("/etc/httpd/conf.modules.d/00-base.conf"))
_DEBIAN_OPTIONAL_MODULES = ("actions", "proxy", "proxy_http", "rewrite", "vhost_alias")
_STATUS = "<Location /server-status>\n    SetHandler server-status\n    Require local\n</Location>\n"

DEFAULT_PAGE = "<html><body>Apache2 Default Page: It works!</body></html>\n"
"""The home page that the Debian package installs."""


def _render_main_file(os: OsProfile, user: str, error_log: str, modules: str, sites: str) -> str:
    return f"""\
# Main configuration of the web server
ServerRoot "{ROOT}"
PidFile {os.apache.pid_file}
User {user}
ErrorLog /var/log/apache2/{error_log}

{modules}
<Directory />
    AllowOverride None
    Require all denied
</Directory>

{sites}"""


def _list_debian_files(os: OsProfile) -> tuple[dict[str, str], dict[str, str]]:
    """Return Debian's Apache files and symbolic links, keyed by path relative to the server root."""
    includes = "IncludeOptional mods-enabled/*.load\nIncludeOptional mods-enabled/*.conf\nInclude ports.conf\n"
    sites = (
        "<Directory /var/www/>\n    Require all granted\n</Directory>\n\n"
        "IncludeOptional conf-enabled/*.conf\nIncludeOptional sites-enabled/*.conf\n"
    )
    modules = sorted({*_MODULES, *_DEBIAN_OPTIONAL_MODULES, "mpm_event"})
    files = {
        "apache2.conf": _render_main_file(os, "www-data", "error.log", includes, sites),
        "envvars": f"export APACHE_PID_FILE={os.apache.pid_file}\nexport APACHE_LOG_DIR=/var/log/apache2\n",
        "ports.conf": "Listen 80\n",
        "conf-available/security.conf": "ServerTokens OS\n",
        "mods-available/status.conf": _STATUS,
        "sites-available/000-default.conf": "<VirtualHost *:80>\n    DocumentRoot /var/www/html\n</VirtualHost>\n",
        **{f"mods-available/{name}.load": config_files.render_load_modules(name) for name in modules},
    }
    disabled = {f"mods-available/{name}.load" for name in _DEBIAN_OPTIONAL_MODULES}
    enabled = (path for path in files if "-available/" in path and path not in disabled)
    return files, {path.replace("-available/", "-enabled/"): f"../{path}" for path in enabled}


def _list_suse_files(os: OsProfile) -> dict[str, str]:
    """Return SUSE's Apache files, keyed by path relative to the server root."""
    includes = "".join(f"Include {ROOT}/{name}.conf\n" for name in ("loadmodule", "listen", "mod_status"))
    sites = f"Include {ROOT}/default-server.conf\nIncludeOptional {ROOT}/vhosts.d/*.conf\n"
    pages = os.apache.document_root
    site = f"DocumentRoot {pages}\n<Directory {pages}>\n    Require all granted\n</Directory>\n"
    return {
        "httpd.conf": _render_main_file(os, "wwwrun", "error_log", includes, sites),
        "loadmodule.conf": config_files.render_load_modules(" ".join([*_MODULES, "mpm_prefork"])),
        "listen.conf": "Listen 80\n",
        "mod_status.conf": _STATUS,
        "default-server.conf": f"{site}IncludeOptional {ROOT}/conf.d/*.conf\n",
    }


def build_apache2(os: OsProfile) -> Package:
    """Return the Apache package of a Debian or SUSE profile, under its generic name."""
    layout = os.apache
    unit = read_rootfs(f"{VENDOR}/httpd.service")
    unit = unit.replace("EnvironmentFile=/etc/sysconfig/httpd\n", "").replace(" $OPTIONS", "")
    others = {f"{VENDOR}/apache2.service": unit.replace("/usr/sbin/httpd", layout.program)}
    programs = "apachectl apache2ctl a2enmod a2dismod"
    if os.family == "debian":
        files, links = _list_debian_files(os)
        others[f"{layout.document_root}/index.html"] = DEFAULT_PAGE
        programs += " a2ensite a2dissite a2enconf a2disconf"
        directories: tuple[str, ...] = ()
        user = "www-data:x:33:33:www-data:/var/www:/usr/sbin/nologin"
    else:
        files, links = _list_suse_files(os), {}
        others["/etc/sysconfig/apache2"] = f'APACHE_MODULES="{" ".join(_MODULES)}"\nAPACHE_SERVER_FLAGS=""\n'
        directories = (f"{ROOT}/conf.d", f"{ROOT}/vhosts.d", layout.document_root)
        user = "wwwrun:x:30:8:WWW daemon apache:/var/lib/wwwrun:/sbin/nologin"
    return Package(
        "httpd",
        "2.4.58-1",
        "extras",
        summary="Apache HTTP Server",
        size=2_700_000,
        programs=(layout.program, *(f"/usr/sbin/{name}" for name in programs.split())),
        directories=("/var/log/apache2", *directories),
        files={f"{ROOT}/{path}": text for path, text in files.items()} | others,
        links={f"{ROOT}/{path}": target for path, target in links.items()},
        tmpfiles=("/run/apache2",),
        users=(user,),
    )
