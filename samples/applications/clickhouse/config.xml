<?xml version="1.0"?>
<!-- samples/bin/dev application clickhouse puts the number of the replica between the at signs. -->
<yandex>
  <zookeeper>
    <node><host>127.0.0.1</host><port>21101</port></node>
    <node><host>127.0.0.1</host><port>21102</port></node>
    <node><host>127.0.0.1</host><port>21103</port></node>
    <session_timeout_ms>10000</session_timeout_ms>
  </zookeeper>

  <listen_host>127.0.0.1</listen_host>
  <http_port>2113@N@</http_port>
  <tcp_port>2114@N@</tcp_port>
  <interserver_http_host>127.0.0.1</interserver_http_host>
  <interserver_http_port>2115@N@</interserver_http_port>
  <path>./clickhouse-@N@/</path>
  <mark_cache_size>67108864</mark_cache_size>
  <logger><level>information</level><console>1</console></logger>

  <users>
    <default>
      <password/>
      <networks><ip>127.0.0.1</ip></networks>
      <profile>default</profile>
      <quota>default</quota>
    </default>
  </users>
  <profiles><default/></profiles>
  <quotas><default/></quotas>
</yandex>
