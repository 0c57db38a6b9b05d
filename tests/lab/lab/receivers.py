"""Keeps the notifications of the lab's Alertmanagers on this machine. The shipped examples name hosts such as Slack's."""
import ipaddress
import re
from urllib.parse import urlsplit

# These kinds of receivers have no default address. Most others send to their vendor if the configuration names no address.
WITHOUT_DEFAULT_ADDRESS = {"webhook", "slack", "email"}


def _is_loopback(address: str) -> bool:
    host = urlsplit("//" + address).hostname or ""
    try:
        return ipaddress.ip_address(host).is_loopback
    except ValueError:
        return host == "localhost"


def require_loopback(configuration: str) -> None:
    """Raises ValueError if an Alertmanager with this configuration, in YAML or JSON, may send to another host."""
    text = re.sub(r"""(?m)^\s*#.*|["']""", "", configuration)
    found = [address for address in re.findall(r"(?:://|smarthost\s*:\s*)([^\s/,}]+)", text) if not _is_loopback(address)]
    found += [f"the address in {key}" for key in re.findall(r"\w*url_file", text)]
    kinds = set(re.findall(r"(\w+)_configs\s*:", text)) - WITHOUT_DEFAULT_ADDRESS
    found += [f"the default address of {kind}" for kind in sorted(kinds) if not re.search(rf"\b{kind}_(api_)?url\s*:", text)]
    if found:
        raise ValueError(f"an Alertmanager of the lab may send only to loopback, not to {', '.join(found)}")


def without_webhooks(configuration: str) -> str:
    """Removes the webhooks from a configuration in YAML. Their receivers stay, so the routes and inhibitions work as before."""
    return re.sub(r"(?m)^( +)webhook_configs:\n(?:\1 .*\n)+", "", configuration)
