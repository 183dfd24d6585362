"""Copies programs of the conda environment into an archive's tree, with their libraries and licenses.

usage: fill.py PREFIX TREE PROGRAM...

Decision 0019 explains the contents.
"""

import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

HEADER_ONLY = {"cli11", "cpp-httplib", "nlohmann_json"}  # The license of utfcpp exempts binaries.
GLIBC = re.compile(r"lib(c|dl|m|pthread|resolv|rt|util)\.so")


def linked_libraries(prefix, programs):
    """Returns the file of each library name. All but those of glibc must come from the environment."""
    listing = subprocess.check_output(["ldd", *programs], text=True)
    found = re.findall(r"^\t(lib\S+) => (.+?)(?: \(0x\w+\))?$", listing, re.MULTILINE)
    libraries = {name: Path(path).resolve() for name, path in found if not GLIBC.match(name)}
    for name, path in libraries.items():
        if not path.is_relative_to(prefix):
            sys.exit(f"package: {name} is not from the conda environment: build the programs with tools/conda.sh")
    return libraries


def copy_binary(source, target, paths):
    """Replaces the paths that are compiled in. Repeated slashes keep their lengths, and so all offsets."""
    subprocess.check_call(["strip", "-o", target, source])
    content = target.read_bytes()
    for old, new in paths.items():
        old, new = old.encode(), new.encode()
        assert len(new) <= len(old)
        content = content.replace(old, new.replace(b"/", b"/" * (1 + len(old) - len(new)), 1))
    target.write_bytes(content)


def copy_licenses(prefix, libraries, folder):
    files = {str(path.relative_to(prefix)) for path in libraries}
    lines = []
    for record in sorted(prefix.glob("conda-meta/*.json")):
        package = json.loads(record.read_text())
        if package["name"] not in HEADER_ONLY and files.isdisjoint(package["files"]):
            continue
        places = [Path(package["extracted_package_dir"], "info/licenses")]
        places += [(prefix / file).parent for file in package["files"] if file.startswith("share/licenses/")]
        if not (texts := next(filter(Path.is_dir, places), None)):
            sys.exit(f"package: the license of {package['name']} is not in conda's package cache: delete {prefix}, and try again")
        shutil.copytree(texts, folder / package["name"])
        lines.append("{name}={version}={build} {license}\n".format(**package))
    (folder / "SOURCES").write_text("".join(lines))


def main(prefix, tree, *programs):
    libraries = linked_libraries(prefix.resolve(), programs)
    for program in programs:
        copy_binary(program, tree / "bin" / program.name, {str(prefix): "$ORIGIN/.."})
    # On another machine, whoever owns the builder's home could plant a configuration or a plugin there.
    paths = {f"{prefix}/ssl/cacert.pem": "/etc/ssl/certs/ca-certificates.crt", str(prefix): "/nonexistent"}
    for name, path in libraries.items():
        copy_binary(path, tree / "lib" / name, paths)
    copy_licenses(prefix.resolve(), libraries.values(), tree / "licenses")


if __name__ == "__main__":
    main(*map(Path, sys.argv[1:]))
