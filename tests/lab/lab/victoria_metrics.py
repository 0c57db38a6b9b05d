"""Runs VictoriaMetrics and its vmalert. debian_testing.py fetches them."""
from . import ask
from .place import Lab
from .server import Server


class Victoria(Server):
    """`program` is "victoria-metrics" or "vmalert". `files` has the texts of the files that `flags` name."""

    def __init__(self, lab: Lab, name: str, program: str, flags: list[str], files: dict[str, str]) -> None:
        super().__init__(lab, name)
        self.port = lab.port(name)
        self.url = f"http://127.0.0.1:{self.port}"
        self.program, self.flags, self.files = program, flags, files

    def prepare(self) -> None:
        for name, text in self.files.items():
            (self.folder / name).write_text(text)

    def command(self) -> list[str]:
        return [self.program, f"-httpListenAddr=127.0.0.1:{self.port}", *self.flags]

    def ready(self) -> bool:
        return bool(ask.says_ok(self.url + "/health"))
