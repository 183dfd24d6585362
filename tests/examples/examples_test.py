"""The files of examples/ name the same three masters, and agree with each other.

From the repository's root: python3 tests/examples/examples_test.py
"""

import glob
import json
import os
import re
import unittest
from xml.etree import ElementTree

ROOT = os.path.dirname(os.path.realpath("WORKSPACE"))
HADOOP = "examples/hadoop"
HDFS_CLIENT = "org.apache.hadoop.hdfs.DistributedFileSystem"
FAILOVER = "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider"


def read(path):
    with open(os.path.join(ROOT, path), encoding="utf-8") as file:
        return file.read()


def properties(path):
    """name -> value of a Hadoop configuration. A name that is there twice is an error."""
    found = {}
    for one in ElementTree.fromstring(read(path)).findall("property"):
        name, value = one.findtext("name"), one.findtext("value")
        if name in found:
            raise ValueError(f"{path} has {name} twice")
        found[name] = value
    return found


def masters():
    """The client addresses in hdfs-site.xml, in the order in which clients try them."""
    hdfs = properties(f"{HADOOP}/hdfs-site.xml")
    service = hdfs["dfs.nameservices"]
    return [hdfs[f"dfs.namenode.rpc-address.{service}.{name}"] for name in hdfs[f"dfs.ha.namenodes.{service}"].split(",")]


class HadoopTest(unittest.TestCase):
    def test_each_xml_file_is_a_configuration(self):
        files = glob.glob(f"{HADOOP}/*.xml", root_dir=ROOT)
        self.assertGreaterEqual(len(files), 3)
        for file in files:
            with self.subTest(file):
                self.assertEqual(ElementTree.fromstring(read(file)).tag, "configuration")
                for name, value in properties(file).items():
                    self.assertTrue(name and value and name == name.strip() and value == value.strip(), (name, value))

    def test_hdfs_site_names_three_masters(self):
        hdfs = properties(f"{HADOOP}/hdfs-site.xml")
        service = hdfs["dfs.nameservices"]
        names = hdfs[f"dfs.ha.namenodes.{service}"].split(",")
        self.assertEqual(len(set(masters())), 3, masters())
        # A property of another service or of another master would be ignored without a word.
        expected = {"dfs.nameservices", f"dfs.ha.namenodes.{service}", f"dfs.client.failover.proxy.provider.{service}"}
        expected |= {f"dfs.namenode.rpc-address.{service}.{name}" for name in names}
        expected |= {"dfs.client.failover.sleep.base.millis", "dfs.client.failover.max.attempts"}
        self.assertEqual(set(hdfs), expected)
        self.assertEqual(hdfs[f"dfs.client.failover.proxy.provider.{service}"], FAILOVER)

    def test_core_site_names_the_same_service(self):
        service = properties(f"{HADOOP}/hdfs-site.xml")["dfs.nameservices"]
        self.assertEqual(
            properties(f"{HADOOP}/core-site.xml"), {"fs.defaultFS": f"hdfs://{service}", "fs.jfs.impl": HDFS_CLIENT}
        )

    def test_mounts_lead_to_the_same_service(self):
        service = properties(f"{HADOOP}/hdfs-site.xml")["dfs.nameservices"]
        mounts = properties(f"{HADOOP}/viewfs-mounts.xml")
        self.assertGreaterEqual(len(mounts), 2)
        for name, value in mounts.items():
            self.assertTrue(name.startswith("fs.viewfs.mounttable.default.link./"), name)
            self.assertTrue(value.startswith(f"hdfs://{service}/"), value)

    def test_spark_has_the_same_properties(self):
        lines = [line.split() for line in read(f"{HADOOP}/spark-defaults.conf").splitlines() if line and line[0] != "#"]
        expected = properties(f"{HADOOP}/core-site.xml") | properties(f"{HADOOP}/hdfs-site.xml")
        self.assertEqual(sorted(lines), sorted(["spark.hadoop." + name, value] for name, value in expected.items()))


class PrometheusTest(unittest.TestCase):
    def test_targets_are_the_three_masters(self):
        targets = re.findall(r"^ +- ([\w.-]+):8104$", read("examples/prometheus/prometheus.yml"), re.MULTILINE)
        self.assertEqual(targets, [address.rpartition(":")[0] for address in masters()])

    def test_files_of_rules_exist(self):
        files = re.findall(r"^ +- (\S+\.yml)$", read("examples/prometheus/prometheus.yml"), re.MULTILINE)
        self.assertEqual(files, ["alerts.yml"])
        self.assertIn("alert:", read("examples/prometheus/alerts.yml"))

    def test_each_alert_has_a_paragraph(self):
        alerts = re.findall(r"- alert: (\w+)", read("examples/prometheus/alerts.yml"))
        self.assertEqual(re.findall(r"^## (\w+)\n\n\S", read("docs/operating/alerts.md"), re.MULTILINE), alerts)

    def test_grafana_has_the_job_of_prometheus(self):
        job = re.search(r"job_name: (\S+)", read("examples/prometheus/prometheus.yml")).group(1)
        used = re.findall(r'job="([^"]+)"', read("examples/grafana/nameraft.json").replace('\\"', '"'))
        used += re.findall(r'job="([^"]+)"', read("examples/prometheus/alerts.yml"))
        self.assertGreaterEqual(len(used), 2)
        self.assertEqual(set(used), {job})


class SystemdTest(unittest.TestCase):
    def test_restore_page_uses_the_names_of_the_package(self):
        page = read("docs/operating/recover.md")
        (unit,) = set(re.findall(r"systemctl \w+ (\S+)", page))
        self.assertIn(f"Package: {unit}\n", read("tools/packaging/debian/control"))
        (user,) = set(re.findall(r"runuser -u (\S+)", page))
        self.assertIn(f"User={user}\n", read("tools/packaging/debian/template.service"))


class GrafanaTest(unittest.TestCase):
    def test_panels_have_ids_and_places_of_their_own(self):
        panels = json.loads(read("examples/grafana/nameraft.json"))["panels"]
        self.assertEqual(len({panel["id"] for panel in panels}), len(panels))
        taken = set()
        for panel in panels:
            at = panel["gridPos"]
            self.assertLessEqual(at["x"] + at["w"], 24, panel["title"])
            cells = {(x, y) for x in range(at["x"], at["x"] + at["w"]) for y in range(at["y"], at["y"] + at["h"])}
            self.assertFalse(cells & taken, f"'{panel['title']}' lies over another panel")
            taken |= cells


if __name__ == "__main__":
    unittest.main()
