"""Groups from Debian's slapd, compared with those that Hadoop's LdapGroupsMapping finds there.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import contextlib
import os
import signal
import subprocess
from pathlib import Path

import pytest
from harness import SUPERUSER, free_port, java, run, spawn, wait_for
from object_stores import make_certificate
from processes import listens

KEY = "hadoop.security.group.mapping"
PEOPLE = ["alice", "bob", "loner", "o(b)rien", "zoë"]
# The last ones are unknown, and must not work as patterns.
USERS = [*PEOPLE, "ALICE", "nobody", "ali*", "*"]
GROUPS = {"staff": ["alice", "bob", "o(b)rien", "zoë"], "R&D\\, Berlin": ["alice"], "employees": ["staff"], "all": ["employees"],
          "ring": ["all", "ring"], "supergroup": ["bob"], **{f"many-{number}": ["busy"] for number in range(30)}}


def entries():
    person = lambda name: f"uid={name},ou=people,dc=test"
    yield "dn: dc=test\nobjectClass: domain\ndc: test"
    for unit in "people", "groups":
        yield f"dn: ou={unit},dc=test\nobjectClass: organizationalUnit"
    yield "dn: cn=reader,dc=test\nobjectClass: person\nsn: reader\nuserPassword: secret"
    for number, name in enumerate([*PEOPLE, "busy", "twin"], 1000):
        groups = "".join(f"\nseeAlso: cn={group},ou=groups,dc=test" for group, members in GROUPS.items() if name in members)
        yield (f"dn: {person(name)}\nobjectClass: account\nobjectClass: posixAccount\ncn: someone\nuidNumber: {number}\n"
               f"gidNumber: {100 + number % 2}\nhomeDirectory: /{groups}")
    yield "dn: uid=twin,dc=test\nobjectClass: account"
    for group, members in GROUPS.items():
        yield f"dn: cn={group},ou=groups,dc=test\nobjectClass: groupOfNames" + "".join(
            f"\nmember: {f'cn={name},ou=groups,dc=test' if name in GROUPS else person(name)}" for name in members)
    for number, members in (100, "bob"), (101, "nobody"), (102, "1000"):
        yield f"dn: cn=posix-{number},ou=groups,dc=test\nobjectClass: posixGroup\ngidNumber: {number}\nmemberUid: {members}"


class Directory:
    """A slapd that returns at most 20 entries, and nothing to anonymous clients."""

    def __init__(self, home, stack):
        (home / "data").mkdir(parents=True)
        self.certificate, self.password, ports = home / "certificate.pem", home / "password", (free_port(), free_port())
        self.url, self.tls_url = f"ldap://127.0.0.1:{ports[0]}", f"ldaps://127.0.0.1:{ports[1]}"
        make_certificate(home / "key.pem", self.certificate)
        self.password.write_text("secret\n")
        (home / "entries").write_text("\n\n".join(entries()) + "\n")
        (home / "conf").write_text(
            "".join(f"include /etc/ldap/schema/{name}.schema\n" for name in ("core", "cosine", "nis")) +
            f"modulepath /usr/lib/ldap\nmoduleload back_mdb\nTLSCertificateFile {self.certificate}\nTLSCertificateKeyFile {home}/key.pem\n"
            f"sizelimit 20\ndatabase mdb\nsuffix dc=test\ndirectory {home}/data\naccess to * by users read by anonymous auth\n")
        run("/usr/sbin/slapadd", "-f", home / "conf", "-l", home / "entries").must()
        self.process = stack.enter_context(spawn("/usr/sbin/slapd", "-d", 0, "-f", home / "conf", "-h", f"{self.url} {self.tls_url}"))
        wait_for("slapd", lambda: all(map(listens, ports)))

    def settings(self, changes):
        keys = {"url": self.url, "base": "dc=test", "bind.user": "cn=reader,dc=test", "bind.password.file": self.password,
                "search.filter.user": "(&(objectClass=account)(uid={0}))", "search.filter.group": "(objectClass=groupOfNames)", **changes}
        return [f"{KEY}=org.apache.hadoop.security.LdapGroupsMapping", *(f"{KEY}.ldap.{name}={value}" for name, value in keys.items())]


@pytest.fixture
def directory(work):
    with contextlib.ExitStack() as stack:
        yield Directory(work / "ldap", stack)


def can_read(cluster, user):
    return cluster.fs("--user", user, "--timeout", 2, "-ls", "/private")


def restart(cluster, *settings):
    cluster.remove(KEY)
    cluster("change", *settings)
    cluster("restart")


def test_the_same_groups_as_hadoop(check, cluster, directory):
    posix = {"search.filter.user": "(&(objectClass=posixAccount)(uid={0}))", "search.filter.group": "(objectClass=posixGroup)",
             "search.attr.member": "memberUid"}
    cluster.start(masters=1, groups=f"{SUPERUSER}=wheel")
    for name, changes, of_alice in [
            ("members", {}, "R&D, Berlin|staff"),
            ("one more level", {"search.group.hierarchy.levels": 1, "groupbase": "ou=groups,dc=test"}, "R&D, Berlin|employees|staff"),
            ("a cycle", {"search.group.hierarchy.levels": 9}, "R&D, Berlin|all|employees|ring|staff"),
            ("memberOf", {"search.attr.memberof": "seeAlso", "search.filter.group": "(cn=none)"}, "R&D, Berlin|staff"),
            ("the DN in the filter", {"search.filter.group": "(&(objectClass=groupOfNames)(member={0}))"}, "R&D, Berlin|staff"),
            ("POSIX, the uid in the filter", {**posix, "search.filter.group": "(&(objectClass=posixGroup)(memberUid={1}))"}, "posix-102"),
            ("POSIX, by number", posix, "posix-100|posix-102"),
            ("POSIX, by name", {**posix, "posix.attr.uid.name": "uid"}, "posix-100")]:
        restart(cluster, *(settings := directory.settings(changes)))
        printed = run(*java("jfs.hadoop.CompareGroups", cluster.masters, *settings, *USERS), env={"LC_ALL": "C.UTF-8"}).must()
        rows = [line.split("\t") for line in printed.splitlines()]
        check.that(name, len(rows) == len(USERS) and all(ours == theirs for ours, theirs in rows) and rows[0][0] == of_alice, printed)


def test_a_failure_is_never_a_shorter_list(check, cluster, directory, work):
    """`other` may read the directory, so a user who seemed to have no groups would get in."""
    log = (cluster.directory / "log/master-1.log").read_text

    def refused(name, user, reason):
        result = can_read(cluster, user)
        check.that(name, not result.ok and "Permission denied" not in result.text, result)
        check.prints(name, reason, log())

    # The servers and their user do not depend on the directory.
    cluster.start(*directory.settings({"url": f"ldap://127.0.0.1:{free_port()}"}), masters=1, data_servers=1, groups=None)
    for words in "-mkdir /private", "-chgrp staff /private", "-chmod 705 /private", f"-put {directory.certificate} /private/":
        cluster.fs(*words.split()).must()
    refused("no server", "alice", "Connection refused")

    tls = {"url": directory.tls_url}
    restart(cluster, *directory.settings(tls))
    refused("an unknown certificate", "alice", f"{directory.tls_url}: the TLS handshake")
    whole = directory.certificate.read_text()
    for name, text in ("empty", ""), ("truncated", whole[:300]), ("damaged at its end", whole + whole[:300] + whole[-100:]):
        (work / "ca.pem").write_text(text)
        (work / "ca.cfg").write_text(f"{Path(cluster.conf).read_text()}namespace.ldap.ca-file={work}/ca.pem\n")
        check.prints(f"a CA file that is {name}", "no PEM file", run(cluster.bin / "namespaced", "--conf", work / "ca.cfg", "--check-config"))
    restart(cluster, *directory.settings(tls), f"namespace.ldap.ca-file={directory.certificate}")
    check.prints("a member of the group", "Permission denied", can_read(cluster, "alice"))
    check.succeeds("a superuser", can_read(cluster, "bob"))
    check.succeeds("an unknown user", can_read(cluster, "nobody"))
    check.prints("the search that found nothing", "matches (&(objectClass=account)(uid=nobody)) below 'dc=test'", log())
    refused("a truncated result", "busy", "Size limit exceeded")
    for changes, user, reason in [({}, "twin", "match the user's filter"), ({"base": "dc=other"}, "alice", "No such object"),
                                  ({"search.attr.group.name": "description"}, "alice", "has no readable description"),
                                  ({"url": (other := directory.tls_url.replace("127.0.0.1", "localhost"))}, "alice", f"{other}: the TLS handshake")]:
        restart(cluster, *directory.settings(changes))
        refused(reason, user, reason)
    for password, reason in ("", "is empty"), ("wrong", "Invalid credentials"):
        directory.password.write_text(password)
        restart(cluster, *directory.settings({}))
        refused(reason, "alice", reason)
    directory.password.write_text("secret")
    wait_for("the new password", lambda: "Permission denied" in can_read(cluster, "alice").text, 60)

    with contextlib.ExitStack() as stack:
        frozen = Directory(work / "frozen", stack)
        os.kill(frozen.process.pid, signal.SIGSTOP)
        restart(cluster, *directory.settings({"url": f"{frozen.url},{frozen.tls_url},{directory.url}", "connection.timeout.ms": 1000, "read.timeout.ms": 1000}))
        wait_for("the third server", lambda: "Permission denied" in can_read(cluster, "alice").text, 60)


def test_an_outage_and_a_master_without_the_keys(check, cluster, directory):
    cluster.start(*directory.settings({}), masters=1, data_servers=1, groups=None)
    cluster.fs("-chmod", 777, "/").must()
    with spawn(*cluster.fs_command("--user", "alice", "-appendToFile", "-", "/open"), stdin=subprocess.PIPE) as writer:
        wait_for("the file", lambda: cluster.fs("-ls", "/open").ok)
        os.kill(directory.process.pid, signal.SIGSTOP)
        cluster("restart")
        for user in "bob", "loner", "busy", "nobody":  # one for each thread
            can_read(cluster, user)
        check.succeeds("the masters' user", cluster.fs("-ls", "/"))
        writer.communicate(b"written without groups", timeout=120)
    check.prints("an open file can be finished", "written without groups", cluster.fs("-cat", "/open"))

    cluster("stop")
    cluster.remove(KEY)
    check.prints("a file without the keys", "the cluster takes its groups from LDAP", run(cluster.bin / "namespaced", "--conf", cluster.conf))
    cluster.append("master-*", f"{KEY}=ShellBasedUnixGroupsMapping")
    cluster("start")
    check.succeeds("the system's groups on request", cluster.fs("--user", "alice", "-ls", "/"))
