<?xml version="1.0" encoding="UTF-8"?>
<!-- samples/bin/dev application hbase sets the system properties servers and port. -->
<configuration>
  <property><name>hbase.cluster.distributed</name><value>true</value></property>
  <property><name>hbase.zookeeper.quorum</name><value>${servers}</value></property>
  <property><name>zookeeper.session.timeout</name><value>15000</value></property>

  <property><name>hbase.master.hostname</name><value>localhost</value></property>
  <property><name>hbase.master.ipc.address</name><value>127.0.0.1</value></property>
  <property><name>hbase.master.port</name><value>${port}</value></property>
  <property><name>hbase.master.info.port</name><value>-1</value></property>
  <property><name>hbase.unsafe.regionserver.hostname</name><value>localhost</value></property>
  <property><name>hbase.regionserver.ipc.address</name><value>127.0.0.1</value></property>
  <property><name>hbase.regionserver.port</name><value>${port}</value></property>
  <property><name>hbase.regionserver.info.port</name><value>-1</value></property>

  <!-- A local directory replaces HDFS. Without checksum files, a flushed log entry survives kill -9. -->
  <property><name>hbase.rootdir</name><value>file://${user.dir}/hbase</value></property>
  <property><name>fs.file.impl</name><value>org.apache.hadoop.fs.RawLocalFileSystem</value></property>
  <property><name>hbase.wal.provider</name><value>filesystem</value></property>
  <property><name>hbase.unsafe.stream.capability.enforce</name><value>false</value></property>
</configuration>
