"""Writes the man pages of the programs from their help, so that the two cannot disagree.

usage: man_pages.py PROGRAMS OUT DATE
"""

import os
import re
import subprocess
import sys

MANUAL = "/usr/share/doc/nameraft-cli/docs"
# An option in the help of CLI11. Two blanks end its flag, but only one may follow a key with the name of a namespace.
OPTION = re.compile(r"  (?=\S)(--jfs\S+NAME\S+ \S+|--\S+ TEXT(?= [a-z])|.*?(?=  |$)) *(.*)")


def escape(text):
    text = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq").replace("`", "\\(ga")
    text = re.sub(r"[^\x00-\x7f]", lambda found: f"\\[u{ord(found.group()):04X}]", text)
    # A long list of addresses may break after a comma.
    return "\\&" + re.sub(r",(?=\S)", r",\\:", text)


def render_verbatim(lines):
    return [".EX", *map(escape, lines), ".EE"]


def render_help(text, heading):
    """Returns the help of CLI11 as paragraphs and lists. `heading` renders a heading."""
    out = []
    for line in text.splitlines():
        if not line.strip() or line.startswith("Usage: "):
            continue
        if re.fullmatch(r"[A-Z][a-z ]*:", line):
            out.append(heading(line[:-1]))
        elif re.match(r"  \S", line):
            flag, meaning = OPTION.fullmatch(line).groups()
            out += [".TP", f"\\fB{escape(flag)}\\fR"] + ([escape(meaning)] if meaning else [])
        else:
            out.append(escape(line.strip()))
    return out


class Program:
    def __init__(self, directory, name, section):
        self.path, self.name, self.section = os.path.join(directory, name), name, section

    def ask(self, *arguments):
        return subprocess.run([self.path, *arguments], check=True, capture_output=True, encoding="utf-8").stdout

    def render_head(self, date, summary, synopsis):
        version = self.ask("--version").split(" of ")[1].strip()
        return [f'.TH {self.name.upper()} {self.section} {date} "{version}"', ".nh", ".ad l",
                ".SH NAME", f"{self.name} \\- {summary}", ".SH SYNOPSIS", f".B {self.name}", escape(synopsis)]


def render_server(program, date, summary, package, file, page):
    return [
        *program.render_head(date, summary, "[--conf FILE] [--KEY=VALUE]..."),
        ".SH DESCRIPTION",
        *render_help(program.ask("--help"), lambda title: f".SH {title.upper()}"),
        ".SH SIGNALS",
        ".TP", "SIGTERM, SIGINT", "Hands its work over, and ends.",
        ".TP", "SIGHUP", "Opens its log files again. A master also reads its proxy users and who may call.",
        ".SH EXIT STATUS",
        "0: ended on request. 1: could not start, or had to stop. 2: wrong configuration.",
        ".SH FILES",
        ".TP", f"/etc/jfs/{file}",
        escape(f"The configuration of the service nameraft-{package}: lines of key=value. Each key is also a flag."),
        ".TP", f"/var/lib/jfs/{package}", "Its data. It stays when the package is removed.",
        ".TP", f"/var/log/jfs/{package}", "Its logs.",
        ".SH SEE ALSO",
        ".BR jindo (1),", escape(f"{MANUAL}/start/install.md,"), escape(f"{MANUAL}/{page}"),
    ]


def render_jindo(program, date):
    out = program.render_head(date, "files and administration of a NameRaft cluster", "fs|jfs -COMMAND [FLAG]... [ARGUMENT]...")
    out += [".SH DESCRIPTION", escape("jindo fs has the commands of hadoop fs. jindo jfs is about the cluster."),
            ".SH COMMANDS OF HADOOP"]
    # The first paragraph only lists the commands, and the last one is about the others.
    for paragraph in program.ask("fs", "-help").split("\n\n")[1:-1]:
        title, *lines = paragraph.splitlines()
        if title.startswith("-"):
            out += [".TP", f"\\fB{escape(title.rstrip(' :'))}\\fR"]
        else:
            out += [".SS " + escape(title.rstrip(":"))]
        out += render_verbatim(lines)
    out.append(".SH OTHER COMMANDS")
    commands = re.findall(r"^  jindo (j?fs) (-[a-z]\w*)", program.ask("--help"), re.MULTILINE)
    if not commands:
        sys.exit("man_pages: jindo --help lists no commands")
    for command in commands:
        own, shared = program.ask(*command, "--help").split("Which masters:")
        out.append(".SS " + escape(re.search(r"^Usage: (.*)", own, re.MULTILINE).group(1)))
        out += render_help(own, lambda title: ".PP")
    return out + [
        ".SH OPTIONS OF THE OTHER COMMANDS", *render_help(shared, None),
        ".SH FILES", ".TP", "/etc/jfs/client.cfg",
        "Names the masters, if neither a flag nor JINDO_MASTERS does.",
        ".SH SEE ALSO", ".BR namespaced (8),", ".BR storaged (8),", escape(f"{MANUAL}/reference/jindo-fs.md"),
    ]


def main(directory, out, date):
    master, data = Program(directory, "namespaced", 8), Program(directory, "storaged", 8)
    jindo = Program(directory, "jindo", 1)
    for program, lines in (
        (master, render_server(master, date, "master of a NameRaft cluster", "master", "namespace.cfg", "operating/masters.md")),
        (data, render_server(data, date, "data server of a NameRaft cluster", "data", "storage.cfg", "operating/data-servers.md")),
        (jindo, render_jindo(jindo, date)),
    ):
        with open(os.path.join(out, f"{program.name}.{program.section}"), "w", encoding="ascii") as file:
            file.write("\n".join(lines) + "\n")


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    main(*sys.argv[1:])
