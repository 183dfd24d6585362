#!/usr/bin/env bash
# A Hadoop program that is run from its source file takes the core-site.xml beside that file.
#
# version:  Hadoop 3.5.0 (client), OpenJDK 17 and 25
# needs:    Maven, and micromamba for the two JDKs
#
# Hadoop loads core-site.xml through the context class loader. With Java 25, the loader of the source launcher looks in
# the program's directory first. The same command thus talks to another cluster than with Java 17, without a warning,
# although the class path names only the right one.
#
# The expected output is at the end of this script. Exit status 0: they still behave like this.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

cat > pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>findings</groupId>
  <artifactId>hdfs</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-client-runtime</artifactId>
      <version>3.5.0</version>
    </dependency>
  </dependencies>
</project>
XML
mvn -q -B -Dmaven.repo.local="$work/repository" \
  org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory="$work/jars" >&2

for folder in conf sources; do
  mkdir "$folder"
  echo "<configuration><property><name>fs.defaultFS</name><value>hdfs://of-$folder</value></property></configuration>" \
    > "$folder/core-site.xml"
done
cat > sources/Probe.java <<'JAVA'
public class Probe {
  public static void main(String[] arguments) {
    System.out.println(new org.apache.hadoop.conf.Configuration().get("fs.defaultFS"));
  }
}
JAVA

for version in 17 25; do
  micromamba create -q -y -r "$work/mamba" -p "$work/$version" --override-channels -c conda-forge "openjdk=$version" >&2
  "$version/bin/javac" -cp 'jars/*' -d "classes-$version" sources/Probe.java
  echo "Java $version, compiled: $("$version/bin/java" -cp "conf:jars/*:classes-$version" Probe 2> log)"
  echo "Java $version, from source: $("$version/bin/java" -cp 'conf:jars/*' sources/Probe.java 2> log)"
done > output

cat output
diff - output <<'EXPECTED' || { echo "they behave differently now" >&2; exit 1; }
Java 17, compiled: hdfs://of-conf
Java 17, from source: hdfs://of-conf
Java 25, compiled: hdfs://of-conf
Java 25, from source: hdfs://of-sources
EXPECTED
