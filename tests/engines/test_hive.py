"""Hive: a metastore on Derby, and a HiveServer2 that runs queries on Tez in local mode.

Both impersonate their client. The warehouse and the scratch directories are on the cluster, whose
leader is killed midway. Tables are not transactional, because Hive's jars lack the SQL schema of
the transaction tables.

  --bin DIR  directory of the programs (default: JFS_BIN, else they are built)
"""

import socket

import pytest
from engines import HERE, hadoop, write_site
from harness import free_port


@pytest.fixture
def sql(site):
    """Starts Hive. sql(STATEMENT...) runs them as alice, and returns the rows of their results."""
    site.install(
        "hive",
        *(f"org.apache.hive:hive-{name}:4.0.1"
          for name in ("service", "exec", "jdbc", "standalone-metastore-server")),
        *(f"org.apache.tez:tez-{name}:0.10.4" for name in ("dag", "mapreduce", "runtime-library")),
        *hadoop("common", "hdfs", "hdfs-client", "mapreduce-client-core",
                "mapreduce-client-common", version="3.3.6"),
        # The first two are for SAML and not on Maven Central. The others duplicate classes.
        without=["org.pac4j:*", "org.opensaml:*", "org.apache.hbase:*", "*:hadoop-client-api",
                 "*:slf4j-reload4j", "*:log4j-1.2-api"])
    metastore, server = free_port(), free_port()
    url = f"jdbc:hive2://localhost:{server}/default"
    settings = {
        "javax.jdo.option.ConnectionURL": "jdbc:derby:metastore;create=true",
        "datanucleus.schema.autoCreateAll": "true",
        "hive.metastore.schema.verification": "false",
        "hive.metastore.uris": f"thrift://localhost:{metastore}",
        "hive.metastore.thrift.bind.host": "localhost",
        "hive.metastore.warehouse.dir": "/warehouse",
        "hive.server2.thrift.bind.host": "localhost",
        "hive.server2.thrift.port": server,
        "hive.server2.webui.port": 0,
        "hive.notification.event.poll.interval": "0s",
        "hive.scheduled.queries.executor.enabled": "false",
        "hive.stats.autogather": "false",
        "hive.execution.engine": "tez",
        "hive.tez.container.size": 256}
    # The metastore reads these only from core-site.xml when it issues a delegation token.
    core = site.conf / "core-site.xml"
    write_site(core, {"hadoop.proxyuser.hive.hosts": "*", "hadoop.proxyuser.hive.users": "alice"},
               base=core.read_text())
    if site.kdc:
        url += ";principal=hive/localhost@JFS.TEST"
        server_key, metastore_key = "hive.server2.authentication", "hive.metastore.kerberos"
        settings |= {
            server_key: "KERBEROS", "hive.metastore.sasl.enabled": "true",
            **site.login("hive", f"{server_key}.kerberos.principal",
                         f"{server_key}.kerberos.keytab"),
            **site.login("hive", f"{metastore_key}.principal", f"{metastore_key}.keytab.file")}
        write_site(site.conf / "yarn-site.xml", {"yarn.resourcemanager.principal": "yarn@JFS.TEST"})
    write_site(site.conf / "hive-site.xml", settings)
    write_site(site.conf / "tez-site.xml", {
        "tez.local.mode": "true", "tez.local.mode.without.network": "true",
        "tez.ignore.lib.uris": "true", "tez.runtime.optimize.local.fetch": "true"})
    for path in "/warehouse", "/tmp", "/user":
        site.mkdir(path, "hive", "1777")
    site.compile(HERE / "Sql.java")
    for name, port, command in (
            ("metastore", metastore, ["org.apache.hadoop.hive.metastore.HiveMetaStore", "-p",
                                      metastore]),
            ("hiveserver", server, ["org.apache.hive.service.server.HiveServer2"])):
        # As an environment variable, this name would also replace that of the impersonated user.
        site.start(name, "-DHADOOP_USER_NAME=hive", *command)
        site.wait_for(name, lambda: socket.create_connection(("localhost", port)).close() is None)
    return lambda *statements: site.run("Sql", url, *statements).must().splitlines()


@pytest.mark.parametrize("security", ["simple", "kerberos"])
def test_tables(check, work, site, cluster, sql):
    def expect(name, wanted, *statements):
        found = sql(*statements)
        check.that(name, found == [str(wanted)], found)

    (work / "numbers").write_text("".join(f"{number}\n" for number in range(10_000)))
    cluster.fs("-put", work / "numbers", "/tmp/numbers").must()
    cluster.fs("-chown", "alice", "/tmp/numbers").must()
    expect("load text, and insert into partitions of ORC", sum(range(10_000)),
           "CREATE TABLE lines (id BIGINT)",
           "LOAD DATA INPATH '/tmp/numbers' INTO TABLE lines",
           "CREATE TABLE days (id BIGINT) PARTITIONED BY (day INT) STORED AS ORC",
           "INSERT INTO days PARTITION (day) SELECT id, id % 3 FROM lines",
           "SELECT sum(id) FROM days")
    cluster("kill-leader")
    expect("after a leader kill: overwrite, drop a partition, and Parquet on jfs://",
           sum(range(10)) + sum(range(2, 10_000, 3)),
           "INSERT OVERWRITE TABLE days PARTITION (day = 0) SELECT id FROM lines WHERE id < 10",
           "ALTER TABLE days DROP PARTITION (day = 1)",
           "CREATE EXTERNAL TABLE copy STORED AS PARQUET LOCATION 'jfs://test/warehouse/elsewhere'"
           " AS SELECT id FROM days",
           "SELECT sum(id) FROM copy")
    days = cluster.fs("-stat", "%n %u", "/warehouse/days/*").must().splitlines()
    check.that("the remaining partitions belong to the client",
               days == ["day=0 alice", "day=2 alice"], days)
    if site.kdc:
        check.prints("Hive is a proxy user", "alice (auth:PROXY) via hive/localhost@JFS.TEST",
                     str(site.users("/warehouse/")))
