<?xml version="1.0"?>
<!-- Names the three masters. Put in your host names; 8101 is the masters' namespace.rpc.port. -->
<configuration>
  <property>
    <name>dfs.nameservices</name>
    <value>test</value>
    <description>The client's name for the cluster: the "test" in hdfs://test/ and jfs://test/.</description>
  </property>
  <property>
    <name>dfs.ha.namenodes.test</name>
    <value>master1,master2,master3</value>
  </property>
  <property>
    <name>dfs.namenode.rpc-address.test.master1</name>
    <value>master-1.example.com:8101</value>
  </property>
  <property>
    <name>dfs.namenode.rpc-address.test.master2</name>
    <value>master-2.example.com:8101</value>
  </property>
  <property>
    <name>dfs.namenode.rpc-address.test.master3</name>
    <value>master-3.example.com:8101</value>
  </property>
  <property>
    <name>dfs.client.failover.proxy.provider.test</name>
    <value>org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider</value>
    <description>Tries one master after the other until it finds the leader.</description>
  </property>
  <property>
    <name>dfs.client.failover.sleep.base.millis</name>
    <value>10</value>
    <description>
      Hadoop's default is made for two NameNodes. With it, each new client sleeps for about a second
      before it tries the third master.
    </description>
  </property>
  <property>
    <name>dfs.client.failover.max.attempts</name>
    <value>22</value>
    <description>With the shorter pauses, a client still tries for about three minutes.</description>
  </property>
</configuration>
