<?xml version="1.0" encoding="UTF-8"?>
<!-- Only a list of jars: test_clients.py lets Maven fetch them, once for each version of Hadoop's client. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>jfs</groupId>
  <artifactId>hadoop-client</artifactId>
  <version>1</version>
  <packaging>pom</packaging>

  <dependencies>
    <!-- test_clients.py names the version with -Dhadoop.version. -->
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-common</artifactId>
      <version>${hadoop.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.hadoop</groupId>
      <artifactId>hadoop-hdfs-client</artifactId>
      <version>${hadoop.version}</version>
    </dependency>
  </dependencies>
</project>
