"""Runs `check`, `audit` and `discover` as an operator does: with a configuration, and with only the address of the Router."""
import re
import subprocess
from pathlib import Path

from .. import yaml
from ..agent import default_binary
from ..logins import MONITOR
from .observation import Command
from .site import Site

WITH_FILE, WITH_ADDRESS = "with the configuration", "with the Router's address"
AS_NARROW_USER = "as a user that sees only"
TRIES = 3  # the usual max_check_attempts of Nagios
TOO_SLOW = re.compile(r"timed out|no answer (within|in)|did not answer in time", re.IGNORECASE)
COMMAND_SECONDS = 180


def run_all(site: Site, config_file: Path) -> list[Command]:
    by_file, by_address = [f"--config.file={config_file}"], [site.router.url, *_access(site, MONITOR)]
    done = [_run(f"check {WITH_FILE}", "check", *by_file), _run(f"check {WITH_ADDRESS}", "check", *by_address),
            _run(f"audit {WITH_FILE}", "audit", "--format=json", *by_file),
            _run(f"audit {WITH_ADDRESS}", "audit", "--format=json", *by_address),
            discovered := _run("discover", "discover", *by_address)]
    file = site.root / "discovered.yml"
    file.write_text(discovered.output)
    done += [_run("--config.check of the discovered file", "--config.check", f"--config.file={file}"),
             _run("check with the discovered file", "check", f"--config.file={file}")]
    return done + [_run(f"check {AS_NARROW_USER} {source}", "check", site.router.url, *_access(site, user))
                   for user, source in site.narrow_users.items()]


def _run(title: str, *arguments: str) -> Command:
    """Only a timeout gets another try, because a busy machine causes such ones."""
    for _ in range(TRIES):
        done = subprocess.run([default_binary(), *arguments], capture_output=True, text=True, timeout=COMMAND_SECONDS, check=False)
        if not TOO_SLOW.search(done.stdout + done.stderr):
            break
    return Command(title, done.returncode, done.stdout, done.stderr)


def _access(site: Site, user: str) -> list[str]:
    """The flag for the login and the certificates, if Druid demands one of them."""
    keys = {"basic_auth": site.logins.section(user)} if site.logins else {}
    keys |= {"tls_config": site.tls.section()} if site.tls else {}
    if not keys:
        return []
    file = site.root / f"{user}.yml"
    file.write_text(yaml.dump(keys))
    return [f"--http.config.file={file}"]
