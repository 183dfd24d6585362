apiVersion: v2
name: nameraft
description: An HDFS-compatible file system with Raft masters and blocks in an object store
version: 0.1.0
kubeVersion: ">=1.25.0-0"
