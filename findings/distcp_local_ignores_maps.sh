#!/usr/bin/env bash
# Without YARN, distcp copies with one map, whatever -m says.
#
# version:  Hadoop 3.5.0 (distcp and the local job runner)
# needs:    Java 17 or later, Maven
#
# The local runner can run maps in parallel, and distcp accepts -m. But with either strategy, it plans for a single map,
# and there is no warning. A comparison with "distcp -m 16" on one machine is therefore one with a single worker.
#
# The expected output is at the end of this script. Exit status 0: Hadoop still behaves like this.
set -euo pipefail

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

{
  echo '<project><modelVersion>4.0.0</modelVersion>'
  echo '<groupId>findings</groupId><artifactId>distcp</artifactId><version>1</version><dependencies>'
  printf '<dependency><groupId>org.apache.hadoop</groupId><artifactId>hadoop-%s</artifactId><version>3.5.0</version></dependency>\n' \
    distcp common hdfs-client mapreduce-client-jobclient
  echo '</dependencies></project>'
} > pom.xml
mvn -q -B -Dmaven.repo.local="$work/repository" \
  org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies -DoutputDirectory="$work/jars" >&2
printf 'log4j.%s\n' rootLogger=INFO,out appender.out=org.apache.log4j.ConsoleAppender \
  appender.out.layout=org.apache.log4j.SimpleLayout > log4j.properties

mkdir source
for file in source/part-{1..32}; do head -c 100000 /dev/zero > "$file"; done
for strategy in uniformsize dynamic; do
  timeout 300 java -cp '.:jars/*' org.apache.hadoop.tools.DistCp -Dmapreduce.local.map.tasks.maximum=8 \
    -Dhadoop.tmp.dir="$work/tmp" -Dmapreduce.jobtracker.staging.root.dir="$work/staging" \
    -m 8 -strategy "$strategy" "file://$work/source/*" "file://$work/$strategy" > log 2>&1 || { cat log >&2; exit 1; }
  echo "$strategy: $(grep -o 'maxMaps=[0-9]*' log), $(grep -o 'number of splits:.*' log), $(grep -o 'Files Copied=.*' log | tail -n 1)"
done > output

cat output
diff - output <<'EXPECTED' || { echo "Hadoop behaves differently now" >&2; exit 1; }
uniformsize: maxMaps=8, number of splits:1, Files Copied=32
dynamic: maxMaps=8, number of splits:1, Files Copied=32
EXPECTED
