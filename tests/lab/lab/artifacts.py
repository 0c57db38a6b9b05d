"""Gets the jars of a real Druid. Maven fetches them once, into a cache that all labs share.

`python3 -m lab.artifacts` fetches them before they are needed.
"""
import hashlib
import shutil
import sys
import zipfile

from . import download, maven
from .download import Unavailable  # noqa: F401

DRUID_VERSION = "33.0.0"
MODULES = ("PostgresqlModule", "ClientTlsModule")
SERVICE = "META-INF/services/org.apache.druid.initialization.DruidModule"


def cache():
    return download.cache(f"druid-{DRUID_VERSION}")


def _build_extension(folder):
    """Returns the jar. Its name depends on the text of its sources, not on their time: otherwise each new clone would build it again,
    and with it all archives of classes."""
    sources = sorted((maven.HERE / "extension").glob("*.java"))
    digest = hashlib.sha256(b"".join(source.read_bytes() for source in sources)).hexdigest()
    built = folder / f"extension-{digest[:16]}.jar"
    if built.exists():
        return built
    classes = folder / "extension.partial"
    shutil.rmtree(classes, ignore_errors=True)
    classes.mkdir()
    download.run(["javac", "-nowarn", "-d", classes, "-cp", f"{folder}/lib/*", *sources], "the extension of Druid does not compile:")
    with zipfile.ZipFile(folder / "extension.jar.partial", "w") as jar:
        for path in sorted(classes.rglob("*.class")):
            jar.write(path, path.relative_to(classes))
        jar.writestr(SERVICE, "".join(f"druidwatch.lab.{module}\n" for module in MODULES))
    (folder / "extension.jar.partial").rename(built)
    shutil.rmtree(classes)
    return built


def druid_classpath():
    """The class path with all jars of Druid, and with the lab's own extension. That stands in for two of Druid's extensions, which no
    Maven registry has as jars of this version."""
    folder = cache()
    with download.locked(folder):
        jars = maven.fetch(folder, f"Druid {DRUID_VERSION} (about 190 MB)", "druid/pom.xml")
        extension = _build_extension(folder)
    return ":".join(map(str, [extension, *jars]))


if __name__ == "__main__":
    try:
        print(f"{len(druid_classpath().split(':'))} jars in {cache()}")
    except Unavailable as trouble:
        sys.exit(str(trouble))
