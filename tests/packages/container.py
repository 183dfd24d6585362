#!/usr/bin/env python3
"""Executes the Containerfile without a container engine, and prints a transcript.

Each stage gets a bare Debian 12 in place of its base image. At the end, the command of the image
must start a master. It needs root rights, a mirror of Debian and the tools of
`tools/setup.sh --packages`, and takes as long as a first build. Exit status: 0 passed, 1 failed.
"""

import argparse
import glob
import json
import os
import shlex
import shutil

from machines import CLONE_NEWNET, ROOT, Chroot, Failure, bootstrap, expect, find_mirror, run, unshare, workspace

CONTAINERFILE = os.path.join(ROOT, "tools/packaging/Containerfile")


def read_lines(path):
    with open(path) as file:
        return [line for line in file.read().replace("\\\n", "").splitlines() if line and not line.startswith("#")]


def read_stages():
    """Returns the name of each stage with its instructions, as pairs of keyword and argument."""
    stages = {}
    for keyword, argument in (line.split(" ", 1) for line in read_lines(CONTAINERFILE)):
        if keyword == "FROM":
            instructions = stages[argument.partition(" AS ")[2] or "image"] = []
        elif stages:
            instructions.append((keyword, argument))
    return stages


def copy(argument, work, root):
    *stage, source, target = argument.split()
    base = f"{work}/{stage[0].removeprefix('--from=')}" if stage else ROOT
    source, target = os.path.normpath(f"{base}/{source}"), root + target
    ignored = {path for line in read_lines(CONTAINERFILE + ".dockerignore") for path in glob.glob(f"{ROOT}/{line}")}
    os.makedirs(target, exist_ok=True)
    if os.path.isdir(source):
        shutil.copytree(source, target, symlinks=True, dirs_exist_ok=True,
                        ignore=lambda folder, names: [name for name in names if f"{folder}/{name}" in ignored])
    else:
        shutil.copy(source, target)


def build(instructions, work, root):
    with Chroot(root) as system:
        for keyword, argument in instructions:
            if keyword == "COPY":
                print(f"COPY {argument}")
                copy(argument, work, root)
            elif keyword == "RUN":
                system.do(argument)
            elif keyword not in ("USER", "CMD", "VOLUME", "EXPOSE"):
                raise Failure(f"this test does not know the instruction {keyword}")


def try_image(settings, root):
    unshare(CLONE_NEWNET)
    run("ip", "link", "set", "dev", "lo", "up")
    with Chroot(root) as system:
        system.do("echo namespace.meta-dir=/var/lib/jfs/master > /etc/jfs/namespace.cfg")
        output = system.do(f"""
{shlex.join(json.loads(settings["CMD"]))} &
trap 'kill $!; wait $!' EXIT
export JINDO_MASTERS=127.0.0.1:8101
jindo fs -mkdir /first; jindo fs -ls /; storaged --version""", settings["USER"], settings["VOLUME"])
        expect(output, " jfs supergroup ")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--packages", metavar="DIR", help="skip the first stage, and take its packages from DIR")
    parser.add_argument("--mirror", metavar="URL", help="mirror of Debian; default: the one that apt uses")
    options = parser.parse_args()
    with workspace("mmdebstrap", "ip") as work:
        unshare()
        stages = read_stages()
        if options.packages:
            del stages["build"]
            shutil.copytree(options.packages, f"{work}/build/packages")
        for name, instructions in stages.items():
            print(f"\n=== Stage {name}")
            bootstrap(f"{work}/{name}", options.mirror or find_mirror(), "bookworm")
            build(instructions, work, f"{work}/{name}")
        print("\n=== Run the image")
        try_image(dict(stages["image"]), f"{work}/image")
    print(f"\nThe stages of the Containerfile that ran ({', '.join(stages)}) work.")


if __name__ == "__main__":
    main()
